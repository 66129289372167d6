package io.matriarch.users;

/** A name with its password. */
public record Login(String user, String password) {
}

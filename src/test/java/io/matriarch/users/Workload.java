package io.matriarch.users;

import java.util.function.Function;

/**
 * Work that the database is doing when an event occurs. It begins before each event, on a healthy cluster.
 *
 * @param begin starts the work and returns the action that ends it
 */
record Workload(String name, Function<PlayedCluster, Runnable> begin) {
}

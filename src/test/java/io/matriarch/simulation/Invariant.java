package io.matriarch.simulation;

import io.matriarch.ha.Decision;

/** A property that holds at every moment. One class each; those about a single kind of event are told of it. */
interface Invariant {

    /** Its name in failures and in the summary. */
    String name();

    /** The count, among those of the world, that says how often it looked: it looks at every occurrence of that. */
    String looksAt();

    /** The simulation begins. */
    default void start(World world) {
    }

    /** Looks at the world after an event; reports a breach to it. */
    default void afterEvent(World world) {
    }

    /** An agent has made a decision. */
    default void decided(World world, Host host, Decision decision) {
    }

    /** A server acknowledged a commit that ends there. */
    default void acknowledged(World world, Host host, Branch.Point commit) {
    }

    /** An agent has just told its server to become primary. */
    default void becomingPrimary(World world, Host host) {
    }

    /** A server became primary on a new timeline; acknowledged commits that it lacks have not been dropped yet. */
    default void promoted(World world, Host host) {
    }

    /** The data directory of a server is about to be emptied. */
    default void discarding(World world, Host host) {
    }

    /** A member is about to make a new cluster. */
    default void founding(World world, Host host) {
    }

    /** The leader lock was given to a member. */
    default void granted(World world, Host host) {
    }

    /** A server that could write was ended. */
    default void ended(World world, Host host, boolean byAgent) {
    }

    /** A restore of this data was committed; the commits that it gives up have not been dropped yet. */
    default void restored(World world, ServerData data) {
    }

    /** The same for an upgrade or its undo. */
    default void upgraded(World world, ServerData data) {
    }

    /** Follows each of the two. */
    default void replaced(World world, ServerData data) {
    }
}

package io.matriarch.chaos;

import io.matriarch.users.Chance;

/**
 * Something that a round does to a node: a failure, or an operation of an operator or the application.
 *
 * @param weight how often it is drawn where a story accepts any fault
 */
record Fault(String name, int weight, Action action) {

    interface Action {

        /**
         * Begins the fault without waiting for the cluster, and registers its remedy with {@link Node#onHealing}.
         *
         * @return false if it had no effect, for example because no such process was running
         */
        boolean inject(ChaosCluster cluster, Node node, Chance chance);
    }
}

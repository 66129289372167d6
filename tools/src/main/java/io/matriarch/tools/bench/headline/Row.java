package io.matriarch.tools.bench.headline;

import io.matriarch.tools.bench.headline.HeadlinePlan.Part;

/** The rows of the table and the chart, in their order. */
enum Row {
    NODE_KILLED("Primary's node killed", Part.FAILOVER, Quantity.OUTAGE),
    POSTMASTER_KILLED("Postmaster killed", Part.FAILOVER, Quantity.OUTAGE),
    SWITCHOVER("Switchover", Part.FAILOVER, Quantity.OUTAGE),
    INTERRUPTION("Network interrupted for " + HeadlinePlan.INTERRUPTION_SECONDS + " s", Part.NETWORK, Quantity.OUTAGE),
    STARVED_BUSY("Nodes with 0.25 cores, 40 busy queries", Part.OVERLOAD, Quantity.OUTAGE),
    STARVED_IDLE("Nodes with 0.05 cores, no query", Part.OVERLOAD, Quantity.OUTAGE),
    REJOIN("Killed node rejoins", Part.FAILOVER, Quantity.RECOVERY),
    IDLE_CPU("Idle CPU per node", Part.IDLE, Quantity.CPU),
    IDLE_MEMORY("Idle memory per node", Part.IDLE, Quantity.MEMORY);

    private final String title;
    private final Part part;
    private final Quantity quantity;

    Row(String title, Part part, Quantity quantity) {
        this.title = title;
        this.part = part;
        this.quantity = quantity;
    }

    String title() {
        return title;
    }

    Part part() {
        return part;
    }

    Quantity quantity() {
        return quantity;
    }
}

package io.matriarch.tools.site;

import io.matriarch.site.Sighting;
import io.matriarch.site.SiteOrder;
import io.matriarch.site.SiteStatus;
import io.matriarch.tools.cli.CtlError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Port: one of the two clusters. A {@link CtlError} means that there was no answer, so an order may still apply. */
interface Site {
    /** Returns what the leader says or, if that does not answer, another member. */
    SiteStatus status();

    /** Returns why the order is refused for good; empty if it was stored. */
    Optional<String> order(SiteOrder order);

    /** Has the leader log in to the servers that a section names. This also proves that it takes orders. */
    List<Sighting> check(Map<String, Object> section);
}

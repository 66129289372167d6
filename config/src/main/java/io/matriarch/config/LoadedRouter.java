package io.matriarch.config;

import java.util.List;
import java.util.Optional;

/** The configuration of a router in a process without an agent. */
public record LoadedRouter(Optional<RouterConfig> router, CtlConfig ctl, LogConfig log, List<String> warnings) {
}

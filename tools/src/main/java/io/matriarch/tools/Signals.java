package io.matriarch.tools;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Unix signals beyond those that end a process. Reached by reflection, since the JDK offers them only in a class that
 * the compiler does not let anyone name.
 */
public final class Signals {

    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private Signals() {
    }

    /** Calls {@code action} on every SIGHUP; without this a SIGHUP ends the process. */
    public static void onHangup(Runnable action) {
        try {
            if (!on("HUP", action)) {
                LOG.warn("SIGHUP does not reload the configuration: the process was started with the signal ignored, for example by nohup");
            }
        } catch (ReflectiveOperationException e) {
            LOG.warn("This Java runtime offers no signals: SIGHUP terminates the agent instead of reloading ({})",
                    e.getMessage());
        }
    }

    /** Calls {@code action} on every SIGUSR1; without this a SIGUSR1 ends the process. */
    public static void onUser(Runnable action) {
        try {
            on("USR1", action);
        } catch (ReflectiveOperationException e) {
            LOG.warn("This Java runtime offers no signals: SIGUSR1 terminates the agent without an orderly shutdown ({})", e.getMessage());
        }
    }

    /** Calls {@code action} on every SIGINT, which Ctrl-C sends; without this a SIGINT ends the process. */
    static void onInterrupt(Runnable action) {
        try {
            on("INT", action);
        } catch (ReflectiveOperationException e) {
            LOG.debug("Ctrl-C terminates the process without a message", e);
        }
    }

    /** @return false when the signal was ignored before: Java leaves it so, whatever handler it is given */
    private static boolean on(String name, Runnable action) throws ReflectiveOperationException {
        Class<?> signal = Class.forName("sun.misc.Signal");
        Class<?> receiver = Class.forName("sun.misc.SignalHandler");
        InvocationHandler call = (proxy, method, arguments) -> switch (method.getName()) {
            case "handle" -> {
                action.run();
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "action on SIG" + name;
        };
        Object proxy = Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {receiver}, call);
        Object before = signal.getMethod("handle", signal, receiver)
                .invoke(null, signal.getConstructor(String.class).newInstance(name), proxy);
        return before != receiver.getField("SIG_IGN").get(null);
    }
}

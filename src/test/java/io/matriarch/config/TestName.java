package io.matriarch.config;

import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/** A host name that only {@link HostAddresses#SYSTEM} can resolve, as in an outage of DNS. */
public final class TestName {

    /** Too long for a DNS label, so the system's lookup fails without a query. */
    public final String host = "n".repeat(30) + UUID.randomUUID();
    private volatile List<InetAddress> answer = List.of();

    public TestName(String... addresses) throws ReflectiveOperationException, UnknownHostException {
        HostAddresses own = new HostAddresses(name -> answer.toArray(InetAddress[]::new), System::nanoTime);
        own.known(host);
        hosts(HostAddresses.SYSTEM).putAll(hosts(own));
        moveTo(addresses);
    }

    /** Returns when the new addresses are known. */
    public void moveTo(String... addresses) throws UnknownHostException {
        List<InetAddress> next = new ArrayList<>();
        for (String address : addresses) {
            next.add(InetAddress.getByName(address));
        }
        answer = next;
        while (!HostAddresses.SYSTEM.resolve(host).join().equals(next)) {
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> hosts(HostAddresses of) throws ReflectiveOperationException {
        Field field = HostAddresses.class.getDeclaredField("hosts");
        field.setAccessible(true);
        return (Map<String, Object>) field.get(of);
    }
}

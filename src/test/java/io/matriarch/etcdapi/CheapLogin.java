package io.matriarch.etcdapi;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.matriarch.dcs.ReplicatedStore;
import io.matriarch.store.AuthState;
import io.matriarch.store.Bytes;
import io.matriarch.store.Command;
import io.matriarch.store.Result;
import java.security.SecureRandom;
import java.time.Duration;

/** The password of root at the lowest cost, for a test that logs in by the hundred: at the usual cost that is most of its time. */
public final class CheapLogin {

    private static final int LOWEST_COST = 4;

    private CheapLogin() {
    }

    /** Stores the password of root anew. */
    public static void ofRoot(ReplicatedStore store, String password) {
        Bytes hash = new Passwords(new SecureRandom(), LOWEST_COST).hashed(password);
        Command change = new Command.Auth(Command.Auth.Action.USER_PASSWORD, AuthState.ROOT, "", hash);
        Result result = assertInstanceOf(ReplicatedStore.Outcome.Done.class, store.propose(change, Duration.ofSeconds(30)).join()).applied().result();
        assertFalse(result instanceof Result.ErrorResult, result::toString);
    }
}

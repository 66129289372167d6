package io.matriarch.users;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Chance of one seed and one purpose: what is drawn for one purpose does not change when another one is added. */
public final class Chance {

    private final Random random;

    private Chance(long seed) {
        this.random = new Random(seed);
    }

    public static Chance of(long seed, String purpose) {
        return new Chance(seed * 1_000_003L + purpose.hashCode() * 7_919L);
    }

    /** Whether something happens that happens so many times in a hundred. */
    public boolean percent(int share) {
        return random.nextInt(100) < share;
    }

    /** From 0 up to and without the bound. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    @SafeVarargs
    public final <T> T pick(T... from) {
        return from[random.nextInt(from.length)];
    }

    public <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    /** So many different ones, in the order of the draw. */
    <T> List<T> some(int count, List<T> from) {
        List<T> all = new ArrayList<>(from);
        Collections.shuffle(all, random);
        return List.copyOf(all.subList(0, Math.min(count, all.size())));
    }
}

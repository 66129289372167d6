package io.matriarch.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class that is public only because another package of Matriarch uses it. Such a class and its nested classes are not covered by
 * the compatibility promise: any version may change or remove them. A class has this marker from its first commit or never.
 */
@Documented
@Internal
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Internal {
}

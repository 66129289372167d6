package io.matriarch.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a class, or a new member of a released class, that is public only because another package of Matriarch uses it.
 * It is not covered by the compatibility promise, and neither are its nested classes: any version may change or remove
 * them. A class or member has this marker from its first commit or never.
 */
@Documented
@Internal
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.FIELD})
public @interface Internal {
}

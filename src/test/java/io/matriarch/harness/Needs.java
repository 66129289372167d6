package io.matriarch.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** Applies the rule of {@link Program} before a test class or method starts, so that no setup and no cleanup runs without the programs. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(Needs.Condition.class)
public @interface Needs {

    /** The programs that the test runs. */
    Program[] value();

    /** Disables the test if a program is missing. In a strict run the failure of {@link Program#path} passes through. */
    final class Condition implements ExecutionCondition {

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            try {
                for (Program program : AnnotationSupport.findAnnotation(context.getElement(), Needs.class).map(Needs::value).orElse(new Program[0])) {
                    program.path();
                }
                return ConditionEvaluationResult.enabled("all programs are installed");
            } catch (TestAbortedException missing) {
                return ConditionEvaluationResult.disabled(missing.getMessage());
            }
        }
    }
}

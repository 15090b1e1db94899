package io.quorate.deploy.container;

import io.quorate.deploy.harness.RequiredTools;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Tests that run wherever a Docker engine answers, and say so loudly where none does. Where tools
 * are required, they fail without one.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(WithDocker.Condition.class)
public @interface WithDocker {

    /** Asks the engine. */
    final class Condition implements ExecutionCondition {

        private static final boolean IS_AVAILABLE = Docker.isAvailable();

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            RequiredTools.expect(IS_AVAILABLE, "a Docker engine (deploy/ci/docker-engine.sh)");
            return IS_AVAILABLE
                    ? ConditionEvaluationResult.enabled("a Docker engine answers")
                    : ConditionEvaluationResult.disabled("no Docker engine answers");
        }
    }
}

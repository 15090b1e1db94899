package io.quorate.deploy.harness;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Tests whose clusters use mutual TLS, unless {@code -Dquorate.tls=false} is given. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(WithTls.Switch.class)
public @interface WithTls {

    /** Sets the property while the class runs. A JVM runs one class at a time. */
    final class Switch implements BeforeAllCallback, AfterAllCallback {

        private static final boolean IS_GIVEN =
                System.getProperties().containsKey(TestCertificates.PROPERTY);

        @Override
        public void beforeAll(ExtensionContext context) {
            if (!IS_GIVEN) System.setProperty(TestCertificates.PROPERTY, "true");
        }

        @Override
        public void afterAll(ExtensionContext context) {
            if (!IS_GIVEN) System.clearProperty(TestCertificates.PROPERTY);
        }
    }
}

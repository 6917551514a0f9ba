package io.novakms.client;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a test class against nodes with channels and against nodes with only envelopes. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedClass(name = "channels: {0}")
@ValueSource(booleans = {true, false})
@ExtendWith(BothForms.EnvelopesAllowed.class)
@interface BothForms {
  /** Gives the tests' clients the setting that nodes without channels need. */
  final class EnvelopesAllowed implements BeforeAllCallback, AfterAllCallback {
    private static final String SETTING = "nova-kms.client.post-quantum";

    @Override
    public void beforeAll(ExtensionContext context) {
      System.setProperty(SETTING, "prefer");
    }

    @Override
    public void afterAll(ExtensionContext context) {
      System.clearProperty(SETTING);
    }
  }
}

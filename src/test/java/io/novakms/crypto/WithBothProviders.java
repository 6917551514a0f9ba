package io.novakms.crypto;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a class once with each of {@link Providers#both}, which its constructor takes. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedClass
@MethodSource("io.novakms.crypto.Providers#both")
public @interface WithBothProviders {}

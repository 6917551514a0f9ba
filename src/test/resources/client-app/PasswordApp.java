package io.novakms.acceptance.app;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** Serves {@link PasswordPage}. */
@ApplicationPath("/")
public class PasswordApp extends Application {}

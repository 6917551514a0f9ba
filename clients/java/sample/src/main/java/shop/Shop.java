package shop;

import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;

/** Serves the resources of this package. */
@ApplicationPath("/")
public class Shop extends Application {}

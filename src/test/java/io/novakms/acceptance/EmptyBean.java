package io.novakms.acceptance;

import jakarta.ejb.Stateless;

/** Makes the jar that contains it an EJB module. */
@Stateless
public class EmptyBean {}

package io.novakms.model;

import java.math.BigInteger;

/**
 * The version of an app that an instance runs, as {@code NovaAppRegistry} records it.
 *
 * @param id the version's number within its app
 * @param measurement its {@code codeMeasurement}: {@code 0x} and 64 lower-case hex digits
 * @param enrolledAt when it was enrolled, in Unix seconds; 0 if the registry does not say
 */
public record AppVersion(BigInteger id, String measurement, BigInteger enrolledAt) {}

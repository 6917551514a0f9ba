package io.novakms.policy;

import java.math.BigInteger;

/**
 * What one request costs in one budget.
 *
 * @param amount the sum of the request's charged values, which may be 0 or exceed 2^256
 */
public record Charge(Budget budget, BigInteger amount) {}

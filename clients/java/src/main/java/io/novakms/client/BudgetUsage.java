package io.novakms.client;

import java.math.BigInteger;

/**
 * The state of one budget of a key, in the unit of the charged values.
 *
 * @param max the highest total in the budget's window
 * @param used the total of the charges that still count
 * @param remaining what the key can still sign for
 */
public record BudgetUsage(BigInteger max, BigInteger used, BigInteger remaining) {}

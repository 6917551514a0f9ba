package io.novakms.metrics;

/** Why a request ended without its response. */
public enum ExchangeFailure {
  /** Its body did not arrive in time. */
  BODY,
  /** The client did not read the response in time. */
  ANSWER,
  /** There was no memory for the request or its response. */
  MEMORY,
  /** The client already had its share of the memory, or of the requests in progress. */
  SHARE
}

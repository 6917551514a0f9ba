package io.novakms.config;

/**
 * The risks of its providers that a node may take on a public chain.
 *
 * @param allowsSingle {@code KMS_ALLOW_SINGLE_PROVIDER}: one provider may decide what the chain
 *     says
 * @param allowsHttp {@code KMS_ALLOW_HTTP_PROVIDER}: a provider on another machine may lack TLS
 */
public record ProviderChoices(boolean allowsSingle, boolean allowsHttp) {}

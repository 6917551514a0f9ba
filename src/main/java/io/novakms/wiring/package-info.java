/**
 * Builds one node out of its parts, from the settings and from the {@code World} in which it runs.
 * Each class with {@code @Inject} is a CDI bean for one area. Start reading at {@code TickBean}.
 *
 * <p>The lower packages do not know CDI, so a bean offers those of its parts that resources, health
 * checks and admin operations need as producer fields. Building a bean opens no connection.
 *
 * <p>May import every room before it but {@code transport}. The only room with CDI producers,
 * beside {@code wiring.server}. Must stay out: any decision that is not about construction.
 */
package io.novakms.wiring;

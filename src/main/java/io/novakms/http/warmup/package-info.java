/**
 * The requests that a node sends itself before it opens, so that Java has loaded and compiled what
 * those of apps need. May import the rooms of {@code http} up to {@code api}. Nothing here may
 * touch what an app or an operator sees.
 */
package io.novakms.http.warmup;

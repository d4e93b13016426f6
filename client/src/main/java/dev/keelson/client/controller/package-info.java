/**
 * Controllers, which keep an actual state in line with a desired state in the store. This package
 * uses only the client's public API.
 */
@NullMarked
package dev.keelson.client.controller;

import org.jspecify.annotations.NullMarked;

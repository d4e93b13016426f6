package dev.keelson.server.api.service;

import dev.keelson.server.state.auth.PasswordWorker;
import dev.keelson.server.state.auth.PublishedAuthState;
import dev.keelson.server.state.auth.Tokens;

/** The users and roles, the tokens by which callers are identified, and the check of passwords. */
public record AuthDependencies(
    PublishedAuthState published, Tokens tokens, PasswordWorker passwords) {}

package dev.keelson.storage.mvcc.engine;

/** A file of an engine. Its first {@code bytes} never change. */
public record EngineFile(String name, long bytes) {}

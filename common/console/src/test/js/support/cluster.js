// Three real members on loopback, with authentication and backups, and a small client for them.
import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

export const MODULE = resolve(import.meta.dirname, '../../../..');
export const PASSWORD = 'correct horse';
export const TIMEOUT_MILLIS = 1000 * Number(process.env.TIMEOUT_SECONDS ?? 90);

export const LAUNCHER = process.env.NATIVE_PROGRAM || resolve(MODULE, '../../cli/target/dist/bin/keelson');

export const base64 = (data) => Buffer.from(data).toString('base64');

/** Repeats a check until it returns a true value without throwing. */
export async function eventually(check) {
  const deadline = Date.now() + 180_000;
  for (;;) {
    try {
      const result = await check();
      if (result) return result;
      throw new Error(`still false: ${check}`);
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
    await pause(50);
  }
}

/** Runs a command as root. Exit code 6 only means that the plan skips keys. */
export function keelson(url, ...words) {
  const flags = [`--endpoints=${url}`, `--user=root:${PASSWORD}`, '--command-timeout=60s', '--dial-timeout=30s'];
  return new Promise((resolve, reject) => {
    execFile(LAUNCHER, [...words, ...flags], (error, stdout) => (error && error.code !== 6 ? reject(error) : resolve({ stdout })));
  });
}

/** Ports below the range from which the system assigns ports to connections. */
export async function freePorts(wanted) {
  const ports = new Set();
  for (let tries = 0; ports.size < wanted && tries < 1000; tries++) {
    const port = randomInt(7000, 10_000);
    const server = createServer().listen(port, '127.0.0.1');
    const free = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    if (free) await new Promise((closed) => server.close(closed));
    if (free) ports.add(port);
  }
  return [...ports];
}

export class Client {
  constructor(url, token) {
    Object.assign(this, { url, token });
  }

  static async signIn(url, name) {
    return new Client(url, (await new Client(url).call('auth/authenticate', { name, password: PASSWORD })).token);
  }

  async call(path, request = {}) {
    const headers = this.token ? { Authorization: this.token } : {};
    const response = await fetch(`${this.url}/v3/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(TIMEOUT_MILLIS),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path}: ${text}`);
    return JSON.parse(text);
  }

  async put(key, value, lease) {
    return (await this.call('kv/put', { key: base64(key), value: base64(value), lease })).header.revision;
  }

  async putAll(entries) {
    for (let start = 0; start < entries.length; start += 128) {
      const success = entries
        .slice(start, start + 128)
        .map(([key, value]) => ({ request_put: { key: base64(key), value: base64(value) } }));
      await this.call('kv/txn', { success });
    }
  }

  delete(key) {
    return this.call('kv/deleterange', { key: base64(key) });
  }

  async get(key) {
    const [kv] = (await this.call('kv/range', { key: base64(key) })).kvs ?? [];
    return kv && { ...kv, value: Buffer.from(kv.value ?? '', 'base64') };
  }

  /** Opens a watch on a prefix, which lasts until the member stops. */
  async watch(prefix) {
    const body = JSON.stringify({ create_request: { key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) } });
    // fetch would close a response that is silent for five minutes.
    const watch = httpRequest(`${this.url}/v3/watch`, { method: 'POST', headers: { Authorization: this.token }, agent: false });
    const [response] = await once(watch.on('error', () => {}).end(body), 'response');
    response.on('error', () => {}).resume();
  }
}

export class Cluster {
  members = [];
  directory = mkdtempSync(join(tmpdir(), 'keelson-console-'));

  async start(names = ['m1', 'm2', 'm3'], flags = {}) {
    await this.#add(names);
    mkdirSync(join(MODULE, 'target/logs'), { recursive: true });
    for (const member of this.members) this.#launch(member, flags);
    process.once('exit', () => this.#killAll());
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => this.stop().then(() => process.exit(1)));
    for (const { url } of this.members) await eventually(async () => (await fetch(`${url}/readyz`)).ok);
    return this;
  }

  /** Adds and starts a learner, and returns its ID. */
  async addLearner(name, flags) {
    await this.#add([name]);
    const learner = this.members.at(-1);
    const { member } = await new Client(this.members[0].url).call('cluster/member/add', { peerURLs: [learner.peer], isLearner: true });
    this.#launch(learner, { ...flags, 'initial-cluster-state': 'existing' });
    await eventually(async () => (await fetch(`${learner.url}/health?serializable=true`)).ok);
    return member.ID;
  }

  async #add(names) {
    const urls = (await freePorts(2 * names.length)).map((port) => `http://127.0.0.1:${port}`);
    this.members.push(...names.map((name) => ({ name, url: urls.pop(), peer: urls.pop() })));
  }

  #launch(member, overrides) {
    const flags = {
      name: member.name,
      'data-dir': member.name,
      'listen-client-urls': member.url,
      'advertise-client-urls': member.url,
      'listen-peer-urls': member.peer,
      'initial-advertise-peer-urls': member.peer,
      'initial-cluster': this.members.map(({ name, peer }) => `${name}=${peer}`).join(),
      'backup-dir': 'backups',
      cors: 'none',
      'bcrypt-cost': 4,
      'auth-token-ttl': 3600,
      // A busy machine must not cause elections.
      'election-timeout': 3000,
      ...overrides,
    };
    const log = openSync(join(MODULE, `target/logs/${member.name}.log`), 'w');
    member.process = spawn(LAUNCHER, ['server', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)], {
      cwd: this.directory,
      env: { ...process.env, KEELSON_JAVA_OPTS: '-XX:TieredStopAtLevel=1' },
      stdio: ['ignore', log, log],
    });
    member.exited = once(member.process, 'exit');
  }

  /** The leader first, then the followers that are running. */
  async byRole(token) {
    const running = this.members.filter((member) => !member.process.killed);
    const leader = await eventually(async () => {
      const states = await Promise.all(running.map(({ url }) => new Client(url, token).call('maintenance/status')));
      return running[states.findIndex((state) => state.leader === state.header.member_id)];
    });
    return [leader, ...running.filter((member) => member !== leader)];
  }

  kill(member) {
    member.process?.kill('SIGKILL');
    return member.exited;
  }

  #killAll() {
    return Promise.all(this.members.map((member) => this.kill(member)));
  }

  async stop() {
    await this.#killAll();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

// The users and keys that the browser tests and the screenshots start from.
import { base64, Client, PASSWORD } from './cluster.js';

export const CHECKOUT = '/registry/deployments/shop/checkout';
export const SECRET = '/registry/secrets/shop/database';
export const SECRET_TEXT = 'hunter2-is-not-a-password';

const varint = (number) => (number < 128 ? [number] : [(number % 128) + 128, ...varint(Math.floor(number / 128))]);

/** Encodes a protobuf message, given as an object whose keys are field numbers. */
function message(fields) {
  const encoded = Object.entries(fields).flatMap(([number, value]) => {
    if (typeof value === 'number') return [Buffer.from([...varint(number * 8), ...varint(value)])];
    const bytes = typeof value === 'string' ? Buffer.from(value) : message(value);
    return [Buffer.from([...varint(number * 8 + 2), ...varint(bytes.length)]), bytes];
  });
  return Buffer.concat(encoded);
}

const stored = (apiVersion, kind, object) => Buffer.concat([Buffer.from('k8s\0'), message({ 1: { 1: apiVersion, 2: kind }, 2: object })]);
const metadata = (namespace, name, more) => ({ 1: name, 3: namespace, 8: { 1: 1772442895 }, ...more });
const podSpec = (name, version) => ({ 2: { 1: name, 2: `shop/${name}:${version}`, 6: { 3: 8443 } } });

function deployment(namespace, name, { generation = 1, replicas = 3, ready = replicas, version = '1.4.0' } = {}) {
  const label = { 1: 'app', 2: name };
  const spec = { 1: replicas, 2: { 1: label }, 3: { 1: { 11: label }, 2: podSpec(name, version) } };
  return stored('apps/v1', 'Deployment', { 1: metadata(namespace, name, { 7: generation }), 2: spec, 3: { 7: ready } });
}

export const secret = (text) => stored('v1', 'Secret', { 1: metadata('shop', 'database'), 2: { 1: 'password', 2: text }, 3: 'Opaque' });

const NAMESPACES = ['billing', 'kube-system', 'shop', 'warehouse'];
const APPS = ['basket', 'catalogue', 'coupons', 'payments', 'storefront'];

/** The key and value of one of many generated objects. */
export function generated(resource, index) {
  const [namespace, app] = [NAMESPACES[index % 4], APPS[index % 5]];
  const name = `${app}-${(7000 + index * 37).toString(36)}`;
  const value = {
    pods: () => stored('v1', 'Pod', { 1: metadata(namespace, name), 2: podSpec(app, '1.4.0') }),
    events: () =>
      stored('v1', 'Event', { 1: metadata(namespace, name), 3: 'Pulled', 4: `Container image "shop/${app}:1.4.0" is already present` }),
    configmaps: () => stored('v1', 'ConfigMap', { 1: metadata(namespace, name), 2: { 1: 'settings', 2: 'timeout = 30\n'.repeat(40) } }),
    'reports.example.com': () =>
      JSON.stringify({
        apiVersion: 'example.com/v1',
        kind: 'Report',
        metadata: { name, namespace },
        rows: Array(120).fill('0.25,0.50,0.75'),
      }),
  }[resource]();
  return [`/registry/${resource}/${namespace}/${name}`, value];
}

const GRANTS = {
  apiserver: [['READWRITE', '/registry/']],
  'dns-sync': [
    ['READ', '/services/'],
    ['READWRITE', '/dns/'],
  ],
  billing: [
    ['READ', '/services/'],
    ['READWRITE', '/services/billing/'],
  ],
};

async function addUsers(anybody) {
  for (const name of ['root', ...Object.keys(GRANTS)]) {
    await anybody.call('auth/user/add', { name, password: PASSWORD });
    await anybody.call('auth/role/add', { name });
    await anybody.call('auth/user/grant', { user: name, role: name });
    for (const [permType, prefix] of GRANTS[name] ?? []) {
      await anybody.call('auth/role/grant', {
        name,
        perm: { permType, key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) },
      });
    }
  }
  await anybody.call('auth/enable');
}

async function addLeases(root) {
  const queues = [
    ['/locks/migration', ''],
    ['/elections/scheduler', 'scheduler-'],
  ];
  for (const number of [1, 2, 3]) {
    const { ID } = await root.call('lease/grant', { TTL: 1200 * number });
    await root.put(`/services/billing/10.0.4.${number}`, `{"port":8443,"weight":${number}}`, ID);
    for (const [name, value] of queues) await root.put(`${name}/${BigInt(ID).toString(16)}`, value && value + number, ID);
  }
}

async function addHistory(apiserver) {
  await apiserver.put(CHECKOUT, deployment('shop', 'checkout', { generation: 40, replicas: 4, version: '2.18.0' }));
  await apiserver.put(CHECKOUT, deployment('shop', 'checkout', { generation: 41, replicas: 6, ready: 4, version: '2.18.0' }));
  await apiserver.put(CHECKOUT, deployment('shop', 'checkout', { generation: 41, replicas: 6, version: '2.18.0' }));
  await apiserver.put(CHECKOUT, deployment('shop', 'checkout', { generation: 42, replicas: 12, ready: 6, version: '2.19.1' }));
  await apiserver.delete('/registry/deployments/shop/coupons');
}

/** Returns a signed-in client for each user. */
export async function loadSample(url, scale = 1) {
  await addUsers(new Client(url));
  const clients = {};
  for (const name of ['root', ...Object.keys(GRANTS)]) clients[name] = await Client.signIn(url, name);
  const { root, apiserver } = clients;
  const counts = { pods: 90, events: 240, configmaps: 30, 'reports.example.com': 50 };
  await apiserver.putAll([
    ...Object.entries(counts).flatMap(([resource, count]) =>
      Array.from({ length: count * scale }, (_, index) => generated(resource, index)),
    ),
    ...NAMESPACES.flatMap((namespace) => APPS.map((app) => [`/registry/deployments/${namespace}/${app}`, deployment(namespace, app)])),
    ...NAMESPACES.map((name) => [`/registry/namespaces/${name}`, stored('v1', 'Namespace', { 1: { 1: name } })]),
    [SECRET, secret(SECRET_TEXT)],
  ]);
  await addHistory(apiserver);
  await addLeases(root);
  await root.put('/services/search/10.0.6.20', '{"port":9200}');
  await clients['dns-sync'].put('/dns/com/example/shop', '{"host":"10.0.4.7","ttl":60}');
  await apiserver.watch('/registry/deployments/');
  await apiserver.watch('/registry/pods/');
  await clients['dns-sync'].watch('/services/');
  return clients;
}

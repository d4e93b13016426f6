// Prints what the page reads in each file. KeelsonTransferTest compares that with `keelson import`.
import { readFileSync } from 'node:fs';
import { parseImport } from '../../../main/resources/dev/keelson/console/js/core/import-file.js';

const hex = (bytes) => Buffer.from(bytes, 'latin1').toString('hex');

function read(path) {
  try {
    const entries = parseImport(readFileSync(path)).entries.filter(({ leased }) => !leased);
    entries.sort((a, b) => (a.key < b.key ? -1 : 1));
    return `{${entries.map(({ key, value }) => `${hex(key)}=${hex(value)}`).join(', ')}}`;
  } catch (error) {
    if (!/^Line \d+: /.test(error.message)) throw error;
    return 'refused';
  }
}

process.stdout.write(process.argv.slice(2).map(read).join('\n'));

// Chooses the proxy that the environment names for a URL. It is an enclave's only way out.
import { BlockList, isIP } from 'node:net';
import { endpointOf } from './connections.js';
import { unquoted, type Environment } from './environment.js';
import { readUrl } from './urls.js';

const ALWAYS_DIRECT = ['127.0.0.0/8', '::1'];

/** Returns the proxy for `target`, or undefined for a direct connection. */
export function proxyFor(target: URL, environment: Environment): URL | undefined {
  const variable = (name: string) => unquoted(environment[name] ?? environment[name.toUpperCase()]);
  const forAll = variable('all_proxy');
  // Other programs may use a SOCKS proxy in that variable.
  const isForHttp = !forAll.includes('://') || /^https?:/i.test(forAll);
  const proxy = variable(`${target.protocol.slice(0, -1)}_proxy`) || (isForHttp && forAll);
  const { host: written, port } = endpointOf(target);
  const host = written.replace(/\.$/, '');
  const entries = [
    ...ALWAYS_DIRECT,
    ...variable('no_proxy')
      .toLowerCase()
      .split(/[\s,;"']+/),
  ];
  if (!proxy || host === 'localhost' || entries.some((entry) => covers(entry, host, port)))
    return undefined;
  const url = proxy.includes('://') ? proxy : `http://${proxy}`;
  if (/:\/\/.*[#/?].*@/.test(url)) {
    throw new TypeError(
      'the proxy in the environment has #, / or ? in its user or password; write them as %23, %2F and %3F',
    );
  }
  return readUrl('the proxy in the environment', url);
}

/** An entry is `*`, a domain, an address or a block of addresses, and may have a port. */
function covers(entry: string, host: string, port: number): boolean {
  const [, bracketed, plain, entryPort] = /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(entry) ?? [];
  const name = bracketed ?? plain ?? entry;
  if (!name || (entryPort && Number(entryPort) !== port)) return false;
  if (name === '*') return true;
  const [address = '', bits] = name.split('/');
  const version = isIP(address);
  if (!version) return `.${host}`.endsWith(name.replace(/\.$/, '').replace(/^\*?\.?/, '.'));
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const all = version === 4 ? '32' : '128';
  if (isIP(host) !== version || !/^\d+$/.test(bits ?? all) || Number(bits) > Number(all))
    return false;
  const block = new BlockList();
  block.addSubnet(address, Number(bits ?? all), family);
  return block.check(host, family);
}

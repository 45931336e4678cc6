/** Canonicalizes addresses as OpenSSH does before its final pass over the configuration. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { bracketed } from '#core/base'
import { isNone, isOptionEnabled, optionValue, type Options } from './options'
import { lowerCase } from './tokens'

/** Normalizes IP addresses (`::0001` becomes `::1`, `127.1` becomes `127.0.0.1`) and lowercases names. */
export function normalizeAddress(host: string): string {
  const url = `http://${bracketed(host)}`
  const address = /^[\da-fx.:]+$/i.test(host) && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : ''
  if (isIP(address)) return address
  return host.includes('%') ? host : lowerCase(host)
}

/**
 * Applies CanonicalizeHostname, which resolves the name in the configured domains. CNAMEs are not followed, because
 * Node does not report them.
 */
export async function canonicalName(host: string, options: Options): Promise<string> {
  const isDirect = optionValue(options, 'proxycommand') === null && optionValue(options, 'proxyjump') === null
  const isEnabled = isOptionEnabled(options, 'canonicalizehostname')
    ? isDirect
    : optionValue(options, 'canonicalizehostname') === 'always'
  if (isIP(host) || !isEnabled) return host
  const hasFewDots = host.split('.').length - 1 <= Number(optionValue(options, 'canonicalizemaxdots') ?? 1)
  const domains = hasFewDots ? (options.get('canonicaldomains') ?? []).filter((domain) => !isNone(domain)) : []
  for (const name of host.endsWith('.') ? [host] : domains.map((domain) => lowerCase(`${host}.${domain}.`))) {
    if (await lookup(name).catch(() => null)) return name.slice(0, -1)
  }
  return host
}

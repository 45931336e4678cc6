/** Addresses in the one form that OpenSSH gives them before it looks at the configuration again. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { isNone, isOn, textOf, type Options } from './options'
import { lowerCase } from './tokens'

/** Writes addresses the short way (`::0001` is `::1`, `127.1` is `127.0.0.1`) and names in lower case. */
export function plainAddress(host: string): string {
  const url = `http://${host.includes(':') ? `[${host}]` : host}`
  const address = /^[\da-fx.:]+$/i.test(host) && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : ''
  if (isIP(address)) return address
  return host.includes('%') ? host : lowerCase(host)
}

/**
 * Applies CanonicalizeHostname, which asks the system for the name in other domains. CNAMEs are not followed, as Node
 * does not tell them.
 */
export async function canonicalName(host: string, options: Options): Promise<string> {
  const isDirect = textOf(options, 'proxycommand') === null && textOf(options, 'proxyjump') === null
  const isWanted = isOn(options, 'canonicalizehostname')
    ? isDirect
    : textOf(options, 'canonicalizehostname') === 'always'
  if (isIP(host) || !isWanted) return host
  const hasFewDots = host.split('.').length - 1 <= Number(textOf(options, 'canonicalizemaxdots') ?? 1)
  const domains = hasFewDots ? (options.get('canonicaldomains') ?? []).filter((domain) => !isNone(domain)) : []
  for (const name of host.endsWith('.') ? [host] : domains.map((domain) => lowerCase(`${host}.${domain}.`))) {
    if (await lookup(name).catch(() => null)) return name.slice(0, -1)
  }
  return host
}

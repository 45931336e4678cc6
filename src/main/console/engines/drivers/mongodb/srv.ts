/**
 * The DNS records behind a `mongodb+srv://` address. The console resolves them itself, also for a cluster behind SSH.
 */
import dns from 'node:dns/promises'
import { t, type Text } from '#core/base'
import { connectionError, DriverError } from '../../connection/errors'
import { MEMBERS_MAX } from '../../limits'
import { isDialable } from '../../polling/sanitize'

const LIST_MEMBERS = t`Check the name, or list the members: mongodb://HOST:PORT,HOST:PORT.`

const dnsError = (message: Text): DriverError =>
  new DriverError(connectionError('unreachable', 'unknown', 'dns', message, LIST_MEMBERS))

/** Returns no records if the name has none. */
async function lookUp<Record>(name: string, records: Promise<Record[]>): Promise<Record[]> {
  try {
    return await records
  } catch (error) {
    const { code = t`no response` } = error as NodeJS.ErrnoException
    if (code === 'ENODATA' || code === 'ENOTFOUND') return []
    throw dnsError(t`The DNS look-up of ${name} failed (${code}).`)
  }
}

/** Returns the endpoints of the SRV records. DNS is not authenticated, so they must stay within the name's domain. */
export async function lookUpSeeds(name: string): Promise<string[]> {
  const service = `_mongodb._tcp.${name}`
  const labels = name.toLowerCase().replace(/\.$/, '').split('.')
  const domain = labels.slice(labels.length > 2 ? 1 : 0).join('.')
  const records = (await lookUp(service, dns.resolveSrv(service))).slice(0, MEMBERS_MAX)
  if (records.length === 0) throw dnsError(t`${service} has no SRV record.`)
  return records.map(({ name: target, port }) => {
    const host = target.toLowerCase().replace(/\.$/, '')
    if (!host.endsWith(`.${domain}`) || !isDialable(`${host}:${port}`))
      throw dnsError(t`An SRV record of ${name} points to a host outside ${domain}.`)
    return `${host}:${port}`
  })
}

export async function lookUpAuthSource(name: string): Promise<string | undefined> {
  const records = await lookUp(name, dns.resolveTxt(name))
  if (records.length > 1) throw dnsError(t`${name} has more than one TXT record.`)
  return /(?:^|&)authSource=([\w$-]{1,64})(?:&|$)/i.exec(records[0]?.join('') ?? '')?.[1]
}

/** The check for load balancers: 200 if a member has a role, else 503. It needs no login, and reveals nothing else. */
import { isServiceRole, parseLagLimit, type Query } from '#contract/discovery'
import { filterByName, type HostPort } from '#core/base'
import { listen } from '#main/listening'
import { listenError, type Directory, type RunningPublisher } from './directory'

const USAGE = 'Request /check/NAME/ROLE/MEMBER, optionally with ?group= and ?max-lag=.'

/** For a service, the role is `any` or a tag. The member is given by its name, id or address. */
export function checkStatus(directory: Directory, target: string): readonly [status: number, text: string] {
  const [, path = '', search] = /^\/check\/([^?]*)(?:\?(.*))?$/.exec(target) ?? []
  let parts: string[]
  try {
    parts = path.replace(/\/$/, '').split('/').map(decodeURIComponent)
  } catch {
    return [400, USAGE]
  }
  const [[label = '', role = ''], member] = [parts.map((each) => each.toLowerCase()), parts.slice(2).join('/')]
  if (member === '') return [404, USAGE]
  const named = directory.find(label)
  if (named === undefined) return [503, 'There is no such cluster or service.']
  const parameters = new URLSearchParams(search)
  const [group, lag] = [parameters.get('group'), parameters.get('max-lag')]
  const maxLag = lag === null ? null : parseLagLimit(lag)
  if (maxLag?.ok === false || [...parameters.keys()].some((key) => key !== 'group' && key !== 'max-lag'))
    return [400, USAGE]
  let query: Query = { service: label, ...(role !== 'any' && { tag: role }) }
  if (named.clusterId !== null) {
    if (!isServiceRole(role)) return [404, USAGE]
    query = {
      clusterId: named.clusterId,
      role,
      ...(group !== null && { group }),
      ...(maxLag && { maxLag: maxLag.value }),
    }
  }
  const resolved = directory.resolve(query)
  if (!resolved.ok) return [503, 'Name one of its groups with ?group=.']
  const { endpoints, excluded, isStale } = resolved.value
  const meant = filterByName([...endpoints, ...excluded], member, ({ id, name, address }) => [id, name, address ?? id])
  if (meant.length !== 1) return [503, 'There is no such member.']
  return endpoints.some((each) => each === meant[0]) ? [200, isStale ? 'ok (stale)' : 'ok'] : [503, 'unavailable']
}

export async function startChecks(address: HostPort, directory: Directory): Promise<RunningPublisher> {
  const listener = await listen(address.host, address.port)
  if (listener instanceof Error) throw listenError(address, listener)
  listener.onRequest(({ method = '', url = '' }, response) => {
    // HAProxy checks with OPTIONS by default.
    const isAllowed = ['GET', 'HEAD', 'OPTIONS'].includes(method)
    const [status, text] = isAllowed ? checkStatus(directory, url) : [405, USAGE]
    response
      .writeHead(status, {
        'Content-Type': 'text/plain; charset=utf-8',
        'Content-Length': Buffer.byteLength(text) + 1,
        'Cache-Control': 'no-store',
        ...(!isAllowed && { Allow: 'GET, HEAD, OPTIONS' }),
      })
      .end(`${text}\n`)
  })
  return { close: listener.close }
}

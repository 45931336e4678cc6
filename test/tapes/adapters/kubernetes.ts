import { ok } from '#core/base'
import type { ApiClient, ApiResponse, Attempt, Login } from '#main/kubernetes'
import { REQUEST_TIMEOUT_MS } from '#main/kubernetes/client'
import type { Credentials } from '#main/kubernetes/login'
import { DeadlineError } from '#main/outgoing'
import type { Deck } from '../deck'
import { DATE_RESOLUTION_MS } from './http'
import { unreachable } from './session'

/** All that a tape holds of a context. */
const PUBLIC_FIELDS = ['name', 'namespace', 'server', 'isVerified'] satisfies (keyof Credentials)[]

/** By login, then by path. */
const newestLists = new WeakMap<Login, Map<string, string>>()

export function kubeconfig(deck: Deck, _subject: null, open: () => Login): Login {
  // It reads the file only when it is asked for credentials.
  const login = open()
  if (Object.hasOwn(login, 'credentials')) return login
  const load = login.credentials.bind(login)
  const loaded = deck.exchange<Credentials>({
    peer: `kubeconfig ${login.name}`,
    request: '',
    send: () => load().then((result) => (result.ok ? result.value : Promise.reject(new Error(result.error.message)))),
    encode: (credentials) => JSON.stringify(credentials, PUBLIC_FIELDS),
    decode: (text) => JSON.parse(text, (key, value) => (key === 'server' ? new URL(value) : value)),
    unavailable: unreachable,
  })
  return Object.assign(login, { credentials: () => loaded.then(ok) })
}

const versionOf = (list: string): number => Number(/"resourceVersion":"(\d+)"/.exec(list)?.[1])

/** A consistent read never goes back in time, although the sample of one server is older than that of another. */
function keepConsistent(login: Login, path: string, text: string): string {
  if (path.includes('resourceVersion=') || Number.isNaN(versionOf(text))) return text
  const lists = newestLists.get(login) ?? new Map<string, string>()
  const before = lists.get(path) ?? text
  const newest = versionOf(before) > versionOf(text) ? before : text
  newestLists.set(login, lists.set(path, newest))
  return newest
}

/** Without an endpoint, the client is that of the context's own address. */
export function kubernetes(deck: Deck, endpoint: string | undefined, open: () => ApiClient): ApiClient {
  const client = open()
  const send = client.send.bind(client)
  client.send = (what) => {
    const { path, timeoutMs = REQUEST_TIMEOUT_MS } = what
    // It turns the error of a socket back into a failure.
    return client.authenticated(() =>
      deck.exchange<Attempt<ApiResponse>>({
        peer: `kubernetes ${endpoint ?? client.login.name}`,
        request: path,
        send: () =>
          send(what).then((reply) => (!reply.ok && reply.error.cause ? Promise.reject(reply.error.cause) : reply)),
        timeout: { ms: timeoutMs, error: () => new DeadlineError(timeoutMs) },
        outcomeOf: (error) => (error instanceof DeadlineError || client.signal.aborted ? 'unanswered' : 'broken'),
        decode: (json, { retime }) => {
          const reply: Attempt<ApiResponse> = JSON.parse(json)
          if (!reply.ok) return reply
          const { status, text, dateMs } = reply.value
          return ok({
            status,
            text: keepConsistent(client.login, path, text),
            dateMs: retime(dateMs || NaN, DATE_RESOLUTION_MS),
          })
        },
        unavailable: () => ok({ status: 404, text: '', dateMs: NaN }),
      }),
    )
  }
  return client
}

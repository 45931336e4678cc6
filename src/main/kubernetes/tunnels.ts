/** Tunnels to the pods of one namespace, through port-forward. */
import type { Duplex } from 'node:stream'
import { bySurface, fail, joined, KUBERNETES_SCHEME, localize, ok, t, textOf, type Text } from '#core/base'
import type { MemberLocation } from '#core/observation'
import { listenOnSocketFile } from '../ssh/tunnels'
import { REQUEST_TIMEOUT_MS } from './client'
import type { Cluster } from './cluster'
import { endpointOf, type Destination } from '../outgoing'
import type { ApiFailure, Attempt } from './failure'
import { parseHost, stableHostOf, type Backend } from './namespace'
import { hasEnded, type Pod } from './objects'
import { forwardPort } from './port-forward'
import type { PodFate } from './pod-fate'

/** A member's pod. */
export interface PodReference extends Pick<Pod, 'labels' | 'owner' | 'isReady'> {
  readonly context: string
  readonly namespace: string
  readonly name: string
  readonly uid: string
  /** It was deleted, and no pod of its name exists now. The other fields are the last known ones. */
  readonly isGone: boolean
  readonly isTerminating: boolean
  readonly location: MemberLocation
  /** The port in the pod, which a service may have translated. */
  readonly port: number
  /** Its IP addresses. */
  readonly addresses: readonly string[]
  /** The DNS name that it keeps when it is recreated; null if it has none. */
  readonly stableHost: string | null
  /** The last pod of its name that was deleted, which may be itself. */
  readonly deleted?: PodFate | undefined
}

export interface Scope {
  readonly cluster: Cluster
  readonly context: string
  /** Null if the address names none. */
  readonly namespace: string | null
  /** That of the address, or else of the context. */
  readonly defaultNamespace: string
}

type PodDestination = Destination & { readonly pod?: Pod }

interface ForwardFailure extends ApiFailure {
  /** The API server responds, but the pod does not. */
  readonly isBehindHost: boolean
  /** Nothing runs at the address. */
  readonly isRefused?: boolean
}

const behindHost = (message: Text, hint: Text, isRefused: boolean): ForwardFailure => ({
  code: 'unreachable',
  ...localize({ message, hint }),
  isBehindHost: true,
  isRefused,
})
const ofRoute = (failure: ApiFailure): ForwardFailure => ({ ...failure, isBehindHost: false })
const isRunning = ({ pod, isGone }: Backend): boolean => !isGone && !hasEnded(pod) && pod.addresses.length > 0

export class PodTunnels {
  readonly #via: string
  readonly #resolveScope: () => Promise<Attempt<Scope>>
  #scope: Scope | null = null
  #connecting: Promise<Attempt<null>> | null = null
  #failure: ApiFailure | null = null

  constructor(via: string, resolveScope: () => Promise<Attempt<Scope>>) {
    this.#via = via
    this.#resolveScope = resolveScope
  }

  /** Null until `connectHost` has read the kubeconfig. */
  get scope(): Scope | null {
    return this.#scope
  }

  /** Logs in, which may prompt the user and run a plug-in. */
  connectHost(): Promise<Attempt<null>> {
    return (this.#connecting ??= this.#connect().then((result) => {
      ;[this.#failure, this.#connecting] = [result.ok ? null : result.error, null]
      return result
    }))
  }

  /** Returns the pod at an address, according to the caches. */
  podAt(to: Destination): PodReference | null {
    const [scope, backend] = [this.#scope, this.#find(to)]
    if (scope === null || backend === null) return null
    const { pod, port, isGone } = backend
    const { namespace, name, uid, addresses, isTerminating, isReady, labels, owner } = pod
    const [location, stableHost] = [scope.cluster.locationOf(pod), stableHostOf(pod)]
    return {
      context: scope.context,
      namespace,
      name,
      uid,
      isGone,
      isTerminating,
      isReady,
      location,
      port,
      addresses,
      stableHost,
      labels,
      owner,
      deleted: scope.cluster.namespace(namespace).deleted.get(name),
    }
  }

  /** With a `pod`, no address is resolved. */
  open(to: PodDestination | { readonly path: string }) {
    const state: { refusal: ForwardFailure | null; isDoubted: boolean } = { refusal: null, isDoubted: false }
    const dial = async (): Promise<Attempt<Duplex>> => {
      if ('path' in to)
        state.refusal = behindHost(t`Port forwarding cannot reach socket files.`, t`Specify a port.`, false)
      const dialled = 'path' in to ? null : await this.#dial(to, state)
      if (dialled) return ok(dialled)
      const { refusal } = state
      return refusal
        ? fail('unreachable', textOf(refusal, 'message'), textOf(refusal, 'hint'))
        : fail('unreachable', '')
    }
    const listening = listenOnSocketFile(dial)
    const failureNow = (): ForwardFailure | null => {
      const failure = listening.ok ? this.#routeFailure : listening.error
      return failure === null ? state.refusal : ofRoute(failure)
    }
    return {
      via: this.#via,
      ...(listening.ok ? listening.value : { file: '', close: (): void => undefined }),
      dial,
      findBrokenHop: (ms: number) => this.#findBreak(ms),
      get failure() {
        return failureNow()
      },
    }
  }

  get #routeFailure(): ApiFailure | null {
    const login = this.#scope?.cluster.client.login
    const isPending = this.#connecting !== null && (login === undefined || login.isPending)
    if (this.#failure !== null || !isPending) return this.#failure
    const message = t`The login to ${this.#via} has not finished yet.`
    return {
      code: 'unreachable',
      ...localize({
        message,
        hint: t`Check whether the context’s exec plug-in is still running or is waiting for your consent.`,
      }),
    }
  }

  async #connect(): Promise<Attempt<null>> {
    const scope = this.#scope ? ok(this.#scope) : await this.#resolveScope()
    if (!scope.ok) return scope
    this.#scope = scope.value
    const credentials = await scope.value.cluster.client.login.credentials()
    return credentials.ok ? ok(null) : credentials
  }

  async #findBreak(ms: number): Promise<(ApiFailure & { readonly host: string }) | null> {
    const cluster = this.#scope?.cluster
    let timer: NodeJS.Timeout | undefined
    const silence = new Promise<Attempt<null>>((resolve) => {
      const message = t`${KUBERNETES_SCHEME}${this.#scope?.context ?? ''} did not respond within ${Math.round(ms)} ms.`
      timer = setTimeout(
        resolve,
        ms,
        fail('unreachable', message, t`Check the API server, and the network path to it.`),
      )
    })
    const pinged = this.#routeFailure === null && cluster ? await Promise.race([cluster.ping(ms), silence]) : null
    clearTimeout(timer)
    const failure = pinged?.ok === false ? pinged.error : this.#routeFailure
    return failure && { ...failure, host: this.#via }
  }

  /** Returns the namespaces in which a host may be, each with its name there. */
  #candidates(host: string) {
    const scope = this.#scope
    if (scope === null) return []
    return parseHost(host).map(({ namespace, name }) => ({
      namespace: scope.cluster.namespace(namespace ?? scope.defaultNamespace),
      name,
    }))
  }

  #find({ host, port }: Destination): Backend | null {
    for (const { namespace, name } of this.#candidates(host)) {
      const backend = namespace.find({ host: name, port })
      if (backend !== null) return backend
    }
    return null
  }

  /** Waits for the caches, but for that of services only if no pod matches. `isDoubted` lists the pods again. */
  async #resolve({ host, port, pod }: PodDestination, isDoubted: boolean): Promise<Backend | ForwardFailure> {
    if (pod !== undefined) return { pod, port, isGone: false }
    const candidates = this.#candidates(host)
    for (const { namespace, name } of candidates) {
      const { pods, services } = namespace
      await Promise.all([isDoubted ? pods.relist() : pods.start(), this.#scope?.cluster.nodes.start()])
      if (namespace.find({ host: name, port }) === null) await (isDoubted ? services.relist() : services.start())
      const backend = namespace.find({ host: name, port })
      if (backend !== null) return isRunning(backend) || pods.failure === null ? backend : ofRoute(pods.failure)
    }
    const [{ namespace: own, name = host } = {}] = candidates
    if (own?.pods.failure) return ofRoute(own.pods.failure)
    const unlisted = own?.services.failure ? textOf(own.services.failure, 'message') : undefined
    const service = name.split('.')[1]
    return behindHost(
      joined(t`No pod or service in namespace ${String(own?.name)} has this address.`, unlisted),
      bySurface(
        `Check the namespace, and list the pods with \`quorate hosts ${this.#via} --what-runs\`.`,
        t`Check the namespace, and which pods are running in ${this.#via}.`,
      ),
      // Its siblings are there, so the name is valid and the pod is missing.
      own?.pods.all().some(({ hostname }) => hostname.endsWith(`.${service}`)) === true,
    )
  }

  /** Returns null after it has set `state.refusal`. */
  async #dial(
    to: PodDestination,
    state: { refusal: ForwardFailure | null; isDoubted: boolean },
  ): Promise<Duplex | null> {
    const connected = await this.connectHost()
    const onError = (text: string): void => {
      // The kubelet also reports the reset of an established connection, which says nothing about the next one.
      if (!/refused|not running|not found|failed to find|no such/i.test(text)) return
      state.refusal = behindHost(
        `${text}.`,
        t`Check that the member is running, and listens on ${endpointOf(to)} and on localhost.`,
        true,
      )
    }
    const attempt = async (isDoubted: boolean): Promise<Duplex | ForwardFailure> =>
      connected.ok ? this.#forward(await this.#resolve(to, isDoubted), onError) : ofRoute(connected.error)
    let result = await attempt(false)
    // The watch may have missed a change. One new list per outage of the member rules that out.
    if ('code' in result && result.isBehindHost && !state.isDoubted) result = await attempt(true)
    state.refusal = 'code' in result ? result : null
    state.isDoubted = state.refusal?.isBehindHost === true
    return 'code' in result ? null : result
  }

  async #forward(backend: Backend | ForwardFailure, onError: (text: string) => void): Promise<Duplex | ForwardFailure> {
    if ('code' in backend) return backend
    const { pod, port, isGone } = backend
    const hint = t`See \`kubectl --context ${this.#scope?.context ?? ''} -n ${pod.namespace} describe pod ${pod.name}\`.`
    const deleted = behindHost(
      t`The pod ${pod.name} was deleted.`,
      t`Check the workload that should recreate the pod.`,
      true,
    )
    if (isGone || this.#scope === null) return deleted
    if (!isRunning(backend)) return behindHost(t`The pod ${pod.name} is not running (${pod.phase}).`, hint, true)
    const forwarded = await forwardPort(this.#scope.cluster.client, pod, port, onError)
    if (forwarded.ok) return forwarded.value
    const { status = 0, message, cause } = forwarded.error
    if (status === 404) return deleted
    // The API server passes on the kubelet's errors, and a connection that the kubelet drops.
    const isOfNode =
      cause === undefined
        ? status >= 500 &&
          (/backend|upgrade/i.test(message) || (status === 500 && !/storage|server:|deadline/i.test(message)))
        : cause.code === 'ECONNRESET' && (await this.#scope.cluster.ping(REQUEST_TIMEOUT_MS)).ok
    return isOfNode
      ? behindHost(
          t`The node ${pod.node} is not forwarding connections to pod ${pod.name}. ${textOf(forwarded.error, 'message')}`,
          hint,
          false,
        )
      : ofRoute(forwarded.error)
  }
}

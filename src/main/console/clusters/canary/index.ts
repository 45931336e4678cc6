/** The canaries that the user has enabled, and the handlers that start and stop them. */
import { isDeepStrictEqual } from 'node:util'
import * as v from 'valibot'
import type { canaryContract, CanaryStatus } from '../../../../contract/canary'
import type { ClusterView } from '../../../../contract/clusters'
import type { Login } from '../../../../contract/engines'
import { clusterId as clusterIdSchema } from '../../../../contract/fields'
import type { SecretStore } from '../../../../contract/ports'
import { fail, ok, type Result } from '../../../../core/base'
import type { NodeObservation } from '../../../../core/observation'
import type { Handlers } from '../../../../wire/handlers'
import type { AttachedCluster } from '../../engines'
import { passwordFileOf, sealSecret, unsealSecret } from '../../platform/stored-secret'
import { withTimeoutOr } from '../../platform/time/with-timeout'
import { writableLeader } from './leader'
import { CANARY_LIMITS, CanaryWriter } from './writer'

/** `sealed` is the encrypted password: null if the system has no secret store, empty if there is no password. */
export const canariesSchema = v.array(
  v.object({
    clusterId: clusterIdSchema,
    user: v.nullable(v.string()),
    sealed: v.nullable(v.string()),
    /** The file to read a password from that could not be sealed. */
    file: v.exactOptional(v.string()),
  }),
)
type StoredCanary = v.InferOutput<typeof canariesSchema>[number]

/** By the id of each declared cluster. Null: it has no canary. */
type DeclaredCanaries = ReadonlyMap<string, { readonly login: Login | null } | null>

export interface CanaryPorts {
  readonly secrets: SecretStore
  readonly nowMs: () => number
  readonly stored: { get(): readonly StoredCanary[]; set(all: StoredCanary[]): Result<null> }
  /** Null if the cluster is not attached. */
  readonly attached: (clusterId: string) => AttachedCluster | null
  readonly viewOf: (clusterId: string) => ClusterView
}

const NO_CANARY = fail(
  'no-canary',
  'This kind of cluster has no canary.',
  '`quorate cluster canary --help` lists the engines that have one.',
)

export class Canaries {
  readonly #ports: CanaryPorts
  readonly #writers = new Map<string, CanaryWriter>()
  #declared: DeclaredCanaries = new Map()
  #isClosed = false

  constructor(ports: CanaryPorts) {
    this.#ports = ports
  }

  readonly handlers = {
    'canary.status': ({ clusterId }) => this.#status(clusterId),
    'canary.start': async ({ clusterId, auth, passwordFile }, { caller }) => {
      const before = this.#status(clusterId)
      if (!before.ok) return before
      const writer = this.#createWriter(clusterId, () => Promise.resolve(auth))
      await withTimeoutOr(
        this.#step(writer, this.#ports.viewOf(clusterId)),
        CANARY_LIMITS.connectMs + CANARY_LIMITS.blockedAfterMs,
        undefined,
      )
      const { result } = writer
      const named = caller.channel === 'terminal' ? passwordFile : undefined
      const secret = await sealSecret(this.#ports.secrets, auth?.password || null, named)
      const [sealed, file] = [
        secret.kind === 'sealed' ? secret.sealed : secret.kind === 'none' ? '' : null,
        passwordFileOf(secret),
      ]
      const saved =
        result?.outcome === 'failed'
          ? fail(
              'canary-failed',
              `The canary cannot write: ${result.error}`,
              `Check its login, and that it may write ${before.value.target}. docs/guide/privileges.md has the commands that set both up.`,
            )
          : this.#ports.attached(clusterId) === null
            ? NO_CANARY
            : this.#save(clusterId, {
                clusterId,
                user: auth?.user ?? null,
                sealed,
                ...(file !== undefined && { file }),
              })
      if (saved.ok) this.#writers.set(clusterId, writer)
      else writer.close()
      return saved.ok ? this.#status(clusterId) : saved
    },
    'canary.stop': ({ clusterId }) => {
      const saved = this.#save(clusterId, null)
      return saved.ok ? this.#status(clusterId) : saved
    },
  } satisfies Handlers<typeof canaryContract>

  /** These replace any stored canaries of the same clusters. */
  declare(canaries: DeclaredCanaries): void {
    for (const [clusterId, writer] of this.#writers)
      if (!isDeepStrictEqual(this.#declared.get(clusterId), canaries.get(clusterId))) {
        writer.close()
        this.#writers.delete(clusterId)
      }
    this.#declared = canaries
  }

  /** Advances the cluster's canary, if it has one. Call it with each new view. */
  observe(view: Pick<ClusterView, 'moment' | 'derivation'>): void {
    const { clusterId } = view.moment
    const stored = this.#findStored(clusterId)
    if (stored === undefined || this.#isClosed) return
    const writer = this.#writers.get(clusterId) ?? this.#createWriter(clusterId, () => this.#unseal(stored))
    this.#writers.set(clusterId, writer)
    void this.#step(writer, view)
  }

  annotate(observation: NodeObservation): NodeObservation {
    return this.#writers.get(observation.clusterId)?.annotate(observation) ?? observation
  }

  forget(clusterId: string): void {
    if (this.#ports.stored.get().some((each) => each.clusterId === clusterId)) this.#save(clusterId, null)
  }

  close(): void {
    this.#isClosed = true
    for (const writer of this.#writers.values()) writer.close()
  }

  #findStored(clusterId: string): StoredCanary | undefined {
    const declared = this.#declared.get(clusterId)
    if (declared !== undefined)
      return declared ? { clusterId, user: declared.login?.user ?? null, sealed: '' } : undefined
    return this.#ports.stored.get().find((each) => each.clusterId === clusterId)
  }

  #step(writer: CanaryWriter, view: Pick<ClusterView, 'moment' | 'derivation'>): Promise<void> {
    return writer.step(writableLeader(view, this.#ports.attached(view.moment.clusterId)?.observed.canaryGroupId))
  }

  #createWriter(clusterId: string, login: () => Promise<Login | null>): CanaryWriter {
    return new CanaryWriter(async ({ source: { endpoint }, clientAddress }) => {
      const [auth, attached] = [await login(), this.#ports.attached(clusterId)]
      const openCanary = (await attached?.engine.driver())?.openCanary
      const access = openCanary && attached?.observed.connectionConfigFor(endpoint, auth)
      if (!openCanary || !access)
        throw new Error(`The password is not sent to ${endpoint}: specify its address with the others.`)
      try {
        const connection = await openCanary({ endpoint, clientAddress }, access)
        return {
          write: () => connection.write(),
          close: () => {
            connection.close()
            access.tunnel?.close()
          },
        }
      } catch (error) {
        access.tunnel?.close()
        throw error
      }
    }, this.#ports.nowMs)
  }

  async #unseal({ clusterId, user, sealed, file }: StoredCanary): Promise<Login | null> {
    const declared = this.#declared.get(clusterId)
    if (declared) return declared.login
    const { secrets } = this.#ports
    const password =
      file === undefined
        ? sealed && (await secrets.unseal(sealed).catch(() => null))
        : await unsealSecret(secrets, { kind: 'memory', file })
    if (password === null) throw new Error('Its password was not saved on this machine.')
    return user === null ? null : { user, password }
  }

  #status(clusterId: string): Result<CanaryStatus, 'no-canary'> {
    const [target, stored] = [this.#ports.attached(clusterId)?.engine.canaryTarget, this.#findStored(clusterId)]
    if (target === undefined) return NO_CANARY
    return ok({
      isOn: stored !== undefined,
      target,
      user: stored?.user ?? null,
      isInMemory: stored?.sealed === null && stored.file === undefined,
      result: this.#writers.get(clusterId)?.result ?? null,
    })
  }

  #save(clusterId: string, next: StoredCanary | null): Result<null, 'internal'> {
    const { stored } = this.#ports
    const written = stored.set([
      ...stored.get().filter((each) => each.clusterId !== clusterId),
      ...(next === null ? [] : [next]),
    ])
    if (!written.ok) return fail('internal', written.error.message, written.error.hint)
    this.#writers.get(clusterId)?.close()
    this.#writers.delete(clusterId)
    return ok(null)
  }
}

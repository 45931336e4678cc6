/** Requests for approval, and their approvals. One covers exactly one plan, or one call with one input. */
import { createHash, randomBytes } from 'node:crypto'
import * as v from 'valibot'
import { roleOf } from '#contract/access'
import { approvalSchema, isSamePerson, type Approval, type approvalsContract } from '#contract/approvals'
import { hasAccess } from '#contract/define'
import type { Refusal } from '#contract/operations'
import { PLAN_LIFETIME_MS, type Plan } from '#contract/plans'
import { asTranslations, bySurface, fail, ok, remedy, t, textOf, toJson, type Result } from '#core/base'
import type { Handlers, Request } from '#wire/handlers'
import { createTopic } from '#wire/topic'
import type { ExpiryClock } from '../platform/time/clock'

/** As many as there are retained runs, which need their approval to be continued. */
const APPROVED_MAX = 1_000
const PENDING_MAX = 200

export const approvalsSchema = v.array(approvalSchema)

export interface ApprovalList {
  get(): readonly Approval[]
  set(entries: Approval[]): Result<null>
  /** Registers a listener for changes that another server made. */
  onChange?(listener: () => void): unknown
}

export interface ApprovalPorts {
  /** The ids of this person's valid tokens that may approve the request. */
  readonly tokenIdsOf: (name: string, request: Approval) => string[]
  readonly hasRun: (planId: string) => boolean
}

export class Approvals {
  readonly #ports: ApprovalPorts
  readonly #stored: ApprovalList
  readonly #nowMs: ExpiryClock
  readonly #changes = createTopic<null>()

  constructor(stored: ApprovalList, nowMs: ExpiryClock, ports: ApprovalPorts) {
    this.#ports = ports
    this.#stored = stored
    this.#nowMs = nowMs
    stored.onChange?.(() => this.notify())
  }

  readonly handlers: Handlers<typeof approvalsContract> = {
    'approvals.approve': ({ id, clusterId }, { caller }) => {
      const request = this.#current().find((each) => each.id === id && each.clusterId === (clusterId ?? each.clusterId))
      if (request === undefined)
        return fail(
          'not-found',
          t`No request with the id ${id} is awaiting approval.`,
          bySurface(
            'A request expires after 15 minutes. List them: quorate approve',
            t`Approval requests expire after 15 minutes.`,
          ),
        )
      if (isSamePerson(request.author, caller.name))
        return fail('forbidden', t`${id} is your own request.`, t`Another user must approve the request.`)
      if (!hasAccess(caller.access, request.access))
        return fail('forbidden', t`Approving ${id} needs the role ${roleOf(request.access)}.`, t`Ask an administrator.`)
      if (request.approvedBy !== null) return ok(request)
      const tokenIds = this.#ports.tokenIdsOf(caller.name, request)
      const approved = { ...request, approvedBy: caller.name, ...(tokenIds.length > 0 && { tokenIds }) }
      const saved = this.#replace(id, [approved])
      return saved.ok ? ok(approved) : saved
    },
    'approvals.list': () => ok(this.#retained()),
    'approvals.watch': ({ clusterId }, sink) => {
      const push = (): void => sink.push(this.#current().filter((each) => each.clusterId === clusterId))
      push()
      return ok(this.#changes.subscribe(push))
    },
  }

  get(id: string): Approval | undefined {
    return this.#retained().find((each) => each.id === id)
  }

  /** Returns null if the plan is approved. Otherwise requests its approval, unless that is pending. */
  requireFor({ id, clusterId, clusterName, author, summary, expiresAtMs: planEndMs }: Plan): Refusal | null {
    const known = this.get(id)
    if (known?.digest === null && known.approvedBy !== null) return null
    // A run that began before approval was required may be continued after its plan has expired.
    const expiresAtMs = planEndMs > this.#nowMs(planEndMs) ? planEndMs : this.#nowMs() + PLAN_LIFETIME_MS
    if (known === undefined)
      this.#replace(id, [
        { id, clusterId, author, summary, access: 'operate', digest: null, expiresAtMs, approvedBy: null },
      ])
    return {
      code: 'approval-needed',
      message: t`A change to ${clusterName} needs the approval of somebody other than ${author}.`,
      advice: bySurface(
        t`Ask another user to run: quorate approve ${id}`,
        t`Ask another user to approve it ${remedy.with('approve')}`,
      ),
    }
  }

  /** Uses up the approval of a call that has no plan. Without one, requests it and fails. */
  redeem(
    { name, definition: { access }, input, caller }: Request,
    cluster: { readonly id: string; readonly name: string },
    summary: string,
  ): Result<null> {
    const wanted = { clusterId: cluster.id, author: caller.name, summary: asTranslations(summary), access }
    const [request, saved] = this.#request(`${name} ${toJson(input)}`, wanted)
    if (request.approvedBy !== null) return this.#replace(request.id, [])
    if (!saved.ok) return saved
    return fail(
      'approval-needed',
      t`This change to ${cluster.name} needs another user’s approval. Nothing was changed.`,
      bySurface(
        `Ask them to run \`quorate approve ${request.id}\`, then repeat it.`,
        t`Ask another user to approve it in the cluster’s Operations tab, then repeat the request.`,
      ),
    )
  }

  /** Requests an approval of one change for each of several clusters, and uses them up once all are given. */
  redeemAll(
    clusters: readonly { readonly id: string; readonly name: string }[],
    author: string,
    summary: Approval['summary'],
  ): { readonly id: string; readonly clusterName: string; readonly by: string | null }[] {
    const all = clusters.map(({ id: clusterId, name }) => {
      const [{ id, approvedBy }] = this.#request(`${name} ${summary.en}`, {
        clusterId,
        author,
        summary,
        access: 'operate',
      })
      return { id, clusterName: name, by: approvedBy }
    })
    if (all.every(({ by }) => by !== null)) for (const { id } of all) this.#replace(id, [])
    return all
  }

  /** Approves a plan that is part of a change which this person has approved. */
  extendTo({ id, clusterId, author, summary, expiresAtMs }: Plan, approvedBy: string): void {
    this.#replace(id, [{ id, clusterId, author, summary, access: 'operate', digest: null, expiresAtMs, approvedBy }])
  }

  /** Finds the author's request for this change, or makes it. */
  #request(
    change: string,
    wanted: Pick<Approval, 'clusterId' | 'author' | 'summary' | 'access'>,
  ): [Approval, Result<null>] {
    const digest = createHash('sha256').update(change).digest('hex')
    const known = this.#current().find((each) => each.digest === digest && isSamePerson(each.author, wanted.author))
    if (known !== undefined) return [known, ok(null)]
    const [id, expiresAtMs] = [randomBytes(4).toString('hex'), this.#nowMs() + PLAN_LIFETIME_MS]
    const request = { id, ...wanted, digest, expiresAtMs, approvedBy: null }
    return [request, this.#replace(id, [request])]
  }

  /** Tells the watchers of a change that was made elsewhere. */
  notify(): void {
    this.#changes.publish(null)
  }

  /** An approval whose giver has lost the right is a request again, unless its run has begun. */
  #all(): Approval[] {
    return this.#stored.get().map((approval) => {
      const { tokenIds, ...request } = approval
      const holds =
        tokenIds === undefined ||
        request.expiresAtMs <= this.#nowMs() ||
        this.#ports.tokenIdsOf(request.approvedBy ?? '', request).some((id) => tokenIds.includes(id)) ||
        this.#ports.hasRun(request.id)
      return holds ? approval : { ...request, approvedBy: null }
    })
  }

  #current(): Approval[] {
    return this.#all().filter(({ expiresAtMs }) => expiresAtMs > this.#nowMs(expiresAtMs))
  }

  #retained(): Approval[] {
    return this.#all()
      .filter(
        ({ expiresAtMs, approvedBy, digest }) =>
          expiresAtMs > this.#nowMs(expiresAtMs) || (approvedBy && digest === null),
      )
      .sort((one, other) => other.expiresAtMs - one.expiresAtMs)
  }

  #replace(id: string, entries: readonly Approval[]): Result<null, 'internal'> {
    const all = [...entries, ...this.#retained().filter((each) => each.id !== id)]
    const saved = this.#stored.set([
      ...all.filter(({ approvedBy }) => approvedBy === null).slice(0, PENDING_MAX),
      ...all.filter(({ approvedBy }) => approvedBy !== null).slice(0, APPROVED_MAX),
    ])
    this.#changes.publish(null)
    return saved.ok ? saved : fail('internal', textOf(saved.error, 'message'), textOf(saved.error, 'hint'))
  }
}

/** Sets a cluster up in one flow, by composing the calls of the modules below. It stores nothing of its own. */
import { createHmac, randomBytes } from 'node:crypto'
import type { setupContract, SetupRequest } from '#contract/setup'
import { fail, ok, t, type Result } from '#core/base'
import type { CallContext, Handlers } from '#wire/handlers'
import type { Module } from '../module'
import { checklistOf } from './checklist'
import type { Call, Needs, Session, Step } from './session'

const SESSIONS_MAX = 16
const SESSION_LIFETIME_MS = 60 * 60_000
/** The most that MySQL takes for replication is 32 characters. */
const PASSWORD_DIGITS = 28

const flow = () => import('./flow')

export class SetupModule implements Module {
  readonly #modules: Needs
  readonly #sessions = new Map<string, Session>()
  readonly #passwordKey = randomBytes(32)
  /** By cluster id: what its passwords were derived from before it was attached. */
  readonly #subjects = new Map<string, string>()

  constructor(modules: Needs) {
    this.#modules = modules
  }

  handlersWith(callAs: (context: CallContext) => Call): Handlers<typeof setupContract> {
    const run = async <Value>(
      setupId: string,
      context: CallContext,
      work: (steps: Awaited<ReturnType<typeof flow>>, step: Step) => Promise<Result<Value>>,
    ): Promise<Result<Value>> => {
      const session = this.#sessions.get(setupId)
      if (session?.owner !== context.caller.name)
        return fail('not-found', t`This setup has expired.`, t`Start the setup again.`)
      await this.#modules.engines.loaded()
      const generatedPassword = (user: string): string => this.#password(session, user)
      const result = await work(await flow(), {
        ...this.#modules,
        ...context,
        session,
        generatedPassword,
        call: callAs(context),
      })
      if (session.clusterId !== null) this.#subjects.set(session.clusterId, this.#subjectOf(session))
      return result
    }
    return {
      'setup.checklist': async ({ clusterId }) => {
        await this.#modules.engines.loaded()
        const items = await checklistOf(this.#modules, clusterId)
        return ok(await (await import('./login-checks')).withRecentChecks(this.#modules, clusterId, items))
      },
      'setup.proxies': async ({ clusterId }) => {
        await this.#modules.engines.loaded()
        return ok((await import('./entries')).offersOfProxies(this.#modules, clusterId))
      },
      'setup.start': (request, context) => run(this.#open(request, context), context, ({ start }, step) => start(step)),
      'setup.choose': (input, context) => run(input.setupId, context, ({ choose }, step) => choose(step, input)),
      'setup.logIn': (input, context) => run(input.setupId, context, ({ logIn }, step) => logIn(step, input)),
      'setup.readHosts': (input, context) =>
        run(input.setupId, context, ({ readHosts }, step) => readHosts(step, input)),
      'setup.plan': (input, context) => run(input.setupId, context, ({ plan }, step) => plan(step, input)),
      'setup.apply': (input, context) => run(input.setupId, context, ({ apply }, step) => apply(step, input)),
    }
  }

  forget(clusterId: string): void {
    this.#subjects.delete(clusterId)
  }

  #open(request: SetupRequest, { caller }: CallContext): string {
    const id = randomBytes(16).toString('hex')
    this.#sessions.set(id, {
      id,
      owner: caller.name,
      request,
      candidates: [],
      chosen: null,
      clusterId: null,
      attached: new Set(),
      asked: [],
      approvals: new Map(),
      presumed: new Set(),
      readings: [],
      suggestedEntries: [],
      problems: { login: [], members: [], store: [], apply: [] },
      appliedOptions: new Set(),
      triedGrants: new Set(),
      createdLogins: new Set(),
      resetLogins: new Set(),
      skippedGrants: new Map(),
      unsavedLogin: null,
      usesContainerPasswords: request.containers?.usePasswords === true,
      watchesOnly: false,
      grantsRoot: false,
      isApplied: false,
    })
    for (const oldest of [...this.#sessions.keys()].slice(0, -SESSIONS_MAX)) this.#sessions.delete(oldest)
    setTimeout(() => this.#sessions.delete(id), SESSION_LIFETIME_MS).unref()
    return id
  }

  #subjectOf({ clusterId, chosen }: Session): string {
    const ways = chosen?.servers.flat().map(({ via, endpoints }) => `${via} ${endpoints.join()}`)
    return this.#subjects.get(clusterId ?? '') ?? JSON.stringify([chosen?.clusterId, ways?.toSorted()])
  }

  /** The ending satisfies policies that demand every class of character. */
  #password(session: Session, user: string): string {
    const digest = createHmac('sha256', this.#passwordKey)
      .update(`${user} ${this.#subjectOf(session)}`)
      .digest('hex')
    return `${digest.slice(0, PASSWORD_DIGITS)}_Qq1`
  }
}

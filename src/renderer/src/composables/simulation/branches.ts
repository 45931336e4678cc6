/** A run and its forks. One is shown; the others advance with it, so that all can be compared up to the same time. */
import type { FaultEvent } from '#managed/sim'
import type { Branch } from './messages'
import { SimulatorSession } from './session'

/** Each branch is a full simulation. Beyond this limit a new fork replaces the oldest. */
const BRANCHES_MAX = 4
export const FIRST_BRANCH: Branch['name'] = { number: 1, parent: null, added: 0 }

interface BranchSession {
  readonly name: Branch['name']
  readonly session: SimulatorSession
}

export class Branches {
  #all: readonly BranchSession[]
  #shown: BranchSession

  constructor(branches: readonly Pick<Branch, 'name' | 'plan' | 'isShown'>[], originMs: number) {
    this.#all = branches.map(({ name, plan }) => ({ name, session: new SimulatorSession(plan, originMs) }))
    this.#shown = this.#all[branches.findIndex(({ isShown }) => isShown)] as BranchSession
  }

  get session(): SimulatorSession {
    return this.#shown.session
  }

  show(number: number): void {
    this.#shown = this.#all.find(({ name }) => name.number === number) ?? this.#shown
  }

  fork(fault: FaultEvent): void {
    const parent = this.#shown
    const dropped = this.#all.length < BRANCHES_MAX ? null : this.#all.slice(1).find((each) => each !== parent)
    const number = Math.max(...this.#all.map(({ name }) => name.number)) + 1
    this.#shown = {
      name: { number, parent: parent.name.number, added: parent.name.added + 1 },
      session: parent.session.fork(fault),
    }
    this.#all = [...this.#all.filter((each) => each !== dropped), this.#shown]
  }

  /** Advances each branch one increment towards `atMs`; returns true once all have reached it. */
  advance(atMs: number): boolean {
    return this.#all
      .map(({ session }) => (session !== this.session && session.simulatedToMs >= atMs) || session.advance(atMs))
      .every(Boolean)
  }

  outlines(): readonly Branch[] {
    return this.#all.map(({ name, session }) => ({ ...session.outline(), name, isShown: session === this.session }))
  }
}

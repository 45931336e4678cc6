import { describe, expect, it } from 'vitest'
import type { AgentFailureCode } from '#contract/agent'
import { consoleContract } from '#contract/console'
import type { CallDefinition, CommonErrorCode, Contract } from '#contract/define'
import { desktopContract } from '#contract/desktop'
import { FAILURE_HINTS, FAILURE_TEXTS } from '../../composables/failure/labels'

/** Types leave nothing behind to iterate: a code that is added to them does not compile here until it is named. */
const COMMON: Readonly<Record<CommonErrorCode, true>> = {
  'invalid-input': true,
  cancelled: true,
  internal: true,
  'not-found': true,
  disconnected: true,
  'too-large': true,
  forbidden: true,
  'approval-needed': true,
  'read-only': true,
  'site-not-connected': true,
  declared: true,
}
const AGENT: Readonly<Record<AgentFailureCode, true>> = {
  'port-in-use': true,
  'no-space': true,
  'disk-failed': true,
  'wrong-folder': true,
  'log-corrupt': true,
  'invariant-broken': true,
  'bad-start': true,
}
const isCall = (definition: Contract[string]): definition is CallDefinition => definition.kind === 'call'
const called = [consoleContract, desktopContract].flatMap((contract: Contract) =>
  Object.values(contract)
    .filter(isCall)
    .flatMap((call) => [...call.errors]),
)
const codes = [...new Set([...called, ...Object.keys(COMMON), ...Object.keys(AGENT)])].sort()

describe('the catalogue of failures', () => {
  it('is asked for real codes', () =>
    expect(codes).toEqual(
      expect.arrayContaining(['name-taken', 'unreachable', 'write-failed', 'internal', 'log-corrupt']),
    ))

  it('has a text and a hint for every closed code, and for no other', () => {
    expect(Object.keys(FAILURE_TEXTS).sort()).toEqual(codes)
    expect(Object.keys(FAILURE_HINTS).sort()).toEqual(codes)
  })
})

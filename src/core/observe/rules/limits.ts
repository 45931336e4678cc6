/** The limits by which members turn clients away. `limit-issues.ts` raises both rules. */
import { t } from '../../base'
import type { SharedRule } from './rule'

export const LIMIT_RULES = [
  {
    code: 'limit-reached',
    pendingForMs: 5_000,
    resolveAfterMs: 10_000,
    notify: true,
    isAttachedOnly: true,
    shows: [],
    states: 'cause',
    needsNoEvidence: true,
    title: t`Limit reached`,
    description: t`New connections, objects or requests are being rejected because of a limit.`,
    messages: {
      'issue.limit-reached.full': t`{effectKey}: {used} of {max} are in use ({setting}).`,
      'issue.limit-reached.counted': t`{effectKey}: {setting}.`,
      'limit.effect.connections': t`{name} is rejecting some new connections`,
      'limit.effect.indices': t`No index can be created`,
      'limit.effect.queues': t`No queue can be declared`,
      'limit.effect.streams': t`{name} cannot accept more replicated streams or consumers`,
      'limit.effect.statements': t`{name} cannot prepare more statements or transactions`,
      'limit.effect.requests': t`{name} is rejecting some requests`,
      'limit.effect.reads': t`{name} is rejecting some reads`,
      'cause.limit': t`Client demand exceeds a limit configured in the engine.`,
      'advice.limit.connections': t`Find and fix the client that is opening these connections, or raise the limit.`,
      'advice.limit.indices': t`Delete or close old indices, add a data node, or raise the limit.`,
      'advice.limit.queues': t`Delete unused queues, or raise the limit.`,
      'advice.limit.streams': t`Delete unused streams and consumers, or raise the limit.`,
      'advice.limit.statements': t`Find the client that leaves prepared statements or transactions open, or raise the limit.`,
      'advice.limit.requests': t`Find and fix the client that is sending these requests, or add capacity.`,
      'advice.limit.reads': t`Find the client with the most frequent or most expensive reads, or add capacity.`,
    },
  },
  {
    code: 'limit-near',
    pendingForMs: 60_000,
    resolveAfterMs: 30_000,
    notify: true,
    limit: { value: 0.85, unit: 'share', threshold: 'limitShare' },
    isAttachedOnly: true,
    isTransient: true,
    shows: [],
    needsNoEvidence: true,
    title: t`Nearing limit`,
    description: t`A limit on connections, objects or requests has almost been reached.`,
    messages: {
      'issue.limit-near.member': t`{name} is using {share} % of {setting}: {used} of {max}.`,
      'issue.limit-near.cluster': t`The cluster is using {share} % of {setting}: {used} of {max}.`,
    },
  },
] as const satisfies readonly SharedRule[]

/** Transactions and slot migrations of a sharded cluster. */
import { t } from '../../base'
import { STEPS } from '../steps'
import type { SharedRule } from './rule'

export const SHARD_RULES = [
  {
    code: 'transaction-in-doubt',
    severity: 'varies',
    pendingForMs: 1_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    shows: [],
    steps: { 'advice.await-coordinator': STEPS.restoreMembers },
    title: t`Transaction in doubt`,
    description: t`A transaction holds locks on keys, and its outcome is unknown.`,
    messages: {
      'issue.transaction-in-doubt': t`{count} transaction is in doubt and is waiting for group {group}. | {count} transactions are in doubt; the first is waiting for group {group}.`,
      'cause.undecided': t`The transaction’s client exited during the commit, or the groups cannot reach each other.`,
      'advice.await-coordinator': t`Wait for the coordinator to resolve the transaction automatically. If it stays in doubt, check the links between the members.`,
    },
  },
  {
    code: 'saga-stuck',
    pendingForMs: 3_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    shows: [],
    title: t`Saga stuck`,
    description: t`A saga step can be neither completed nor compensated.`,
    messages: {
      'issue.saga-stuck': t`A saga ({id}) is waiting for {waitsKey}. | {count} sagas are stuck; the first ({id}) is waiting for {waitsKey}.`,
      'cause.undo-refused': t`Another client changed the key after the saga step had completed.`,
      'advice.allow-undo': t`Set the key to the value that the compensating step expects. The saga will then resume automatically.`,
    },
  },
  {
    code: 'move-waits',
    pendingForMs: 5_000,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    shows: [],
    title: t`Migration blocked`,
    description: t`A slot migration is waiting for a group or a transaction.`,
    messages: {
      'issue.move-waits': t`The move of {count} slot from group {from} to group {to} is waiting for {waitsKey}. | The move of {count} slots from group {from} to group {to} is waiting for {waitsKey}.`,
    },
  },
  {
    code: 'move-taken-back',
    severity: 'info',
    pendingForMs: 0,
    resolveAfterMs: 2_000,
    notify: true,
    needs: 'engine',
    shows: [],
    title: t`Migration rolled back`,
    description: t`A slot migration failed.`,
    messages: {
      'cause.move-failed': t`The move could not be finished. The slots stay with their old group, and nothing is lost.`,
      'advice.continue-move': t`Fix the cause, then continue the migration on the Shards page.`,
    },
  },
  {
    code: 'group-over-bound',
    severity: 'info',
    pendingForMs: 5_000,
    resolveAfterMs: 2_000,
    notify: false,
    needs: 'engine',
    shows: [],
    title: t`Group over its slot limit`,
    description: t`A group’s slot count is more than 10 % above the average.`,
    messages: {
      'issue.group-over-bound': t`Group {group} has {slots} slots; the limit is {limit}.`,
      'cause.uneven': t`Slots were moved by hand, or a move was cancelled.`,
      'advice.balance': t`Balance the groups on the Shards page.`,
    },
  },
] as const satisfies readonly SharedRule[]

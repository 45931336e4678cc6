/** Data that is lost, damaged, or of another cluster. */
import { bySurface, t } from '../../base'
import { STEPS } from '../steps'
import { CAUSE_NOT_SHOWN, type SharedRule } from './rule'

export const INTEGRITY_RULES = [
  {
    code: 'data-lost',
    severity: 'critical',
    pendingForMs: 0,
    resolveAfterMs: 5_000,
    notify: true,
    needs: 'engine',
    comesWith: 'standby-astray',
    isNeverSuppressed: true,
    shows: ['leadership'],
    isOverriding: true,
    headline: 'data-lost',
    title: t`Data lost`,
    description: t`A failover lost writes, or a member’s state proves that committed entries are missing.`,
    messages: {
      'issue.data-lost.leader': t`Acknowledged writes were lost. {name} has {had} committed entries, but {leader}, a later leader, has only {has}.`,
      'issue.data-lost.told': t`Acknowledged writes were lost. {name} has committed entries that are missing on {leader}, a later leader.`,
      'issue.data-lost.own': t`{name} has lost data: it had {had} committed entries on its disk, and has only {has} now.`,
      'cause.data-lost': CAUSE_NOT_SHOWN,
      'advice.save-data': t`Stop writing to the cluster and copy this member’s data directory before anything else: it still holds what the others lost. Then replace the member.`,
      'advice.replace-member': t`Replace the member: its acknowledgements and votes cannot be relied on. Then determine what was lost.`,
    },
  },
  {
    code: 'other-cluster',
    severity: 'critical',
    pendingForMs: 2_000,
    resolveAfterMs: 3_000,
    notify: true,
    family: 'member',
    isSpecific: true,
    isNeverSuppressed: true,
    shows: ['down'],
    isOverriding: true,
    steps: { 'advice.other-cluster': STEPS.isolateMember },
    title: t`A different cluster is at this address`,
    description: t`Another cluster is responding at a member’s address.`,
    messages: {
      'issue.other-cluster': t`A different cluster is at the address of {name}, {endpoint}. Clients that connect there are using that cluster’s data.`,
      'cause.other-cluster': CAUSE_NOT_SHOWN,
      'advice.other-cluster': t`Keep clients away from that address, and check which server it points to. Save the data that clients wrote there before you rebuild the member. If the address was listed by mistake, or the cluster was replaced on purpose, detach the cluster and attach it again.`,
    },
  },
  {
    code: 'member-damaged',
    severity: 'critical',
    pendingForMs: 0,
    resolveAfterMs: 3_000,
    notify: true,
    needs: 'engine',
    family: 'member',
    isSpecific: true,
    isNeverSuppressed: true,
    shows: ['down'],
    steps: { 'advice.refill': STEPS.rebuild },
    title: t`Member damaged`,
    description: t`A member’s data is corrupt or incomplete.`,
    messages: {
      'issue.member-damaged': t`The data on {name} is damaged. The member will not vote until it is rebuilt.`,
      'cause.damaged': CAUSE_NOT_SHOWN,
      'advice.refill': bySurface(
        t`Rebuild the member from the others, under Operate or with the command quorate cluster member rebuild. If too few members are left for a rebuild, see the options with quorate cluster recover.`,
        t`Rebuild the member from the others. If too few members are left for a rebuild, see the recovery plan for your options.`,
      ),
    },
  },
] as const satisfies readonly SharedRule[]

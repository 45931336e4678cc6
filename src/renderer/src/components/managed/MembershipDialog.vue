<script setup lang="ts">
/** Confirms a membership change: shows its effect and the cluster's fault tolerance before and after. */
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RecoveryLosses } from '../../../../contract/shards'
import type { TopologyNode } from '../../../../core/observe/types'
import type { Result } from '../../../../core/base'
import type { MemberKind } from '../../../../core/machine'
import { PROTOCOLS, soleHolders } from '../../../../core/protocols'
import { Field, Segmented, TextInput } from '../../ui'
import {
  canChangeMembers,
  membershipImpactOf,
  leaderlessImpactOf,
  impactWithWitnesses,
  type MembershipRequest,
} from '../../composables/managed/membership'
import PlanDialog from './PlanDialog.vue'
import type { ManagedClusterHandle } from '../../composables/managed/useManagedCluster'

const props = defineProps<{
  sandbox: ManagedClusterHandle
  cluster: string
  critical: boolean
  members: readonly TopologyNode[]
}>()
const request = defineModel<MembershipRequest | null>({ required: true })
const { t } = useI18n({ useScope: 'global' })

const nameOf = (id: string): string => props.members.find((member) => member.id === id)?.name ?? id
const memberName = computed(() =>
  request.value && 'nodeId' in request.value && request.value.nodeId !== null ? nameOf(request.value.nodeId) : '',
)
/** A leadership transfer to any member has different messages from one to a specific member. */
const messageKey = computed(() =>
  request.value?.kind === 'transfer' && request.value.nodeId === null ? 'transferAny' : (request.value?.kind ?? 'add'),
)
const hasFixedMembership = computed(() => !canChangeMembers(props.sandbox.protocol.value))
const protocolInfo = computed(() => PROTOCOLS[props.sandbox.protocol.value ?? 'raft'])
const isSharded = computed(() => props.sandbox.state.value?.shards !== undefined)
const hasLearners = computed(() => protocolInfo.value.members.includes('learner'))
const text = computed(() => {
  if (request.value?.kind === 'refill' && hasFixedMembership.value)
    return protocolInfo.value.leaderless ? 'refillStore' : 'refillSame'
  if (request.value?.kind === 'add' && isSharded.value) return 'addSharded'
  const inOrder: Partial<Record<string, string>> = {
    transfer: 'transferFirst',
    replace: 'replaceInOrder',
    refill: 'replaceInOrder',
  }
  return (hasLearners.value ? undefined : inOrder[request.value?.kind ?? '']) ?? messageKey.value
})
/** The members at confirmation time, so that the displayed plan does not change while it runs. */
const confirmed = shallowRef<readonly TopologyNode[] | null>(null)
/** Host of a new node: `db4`, or `db4=10.0.0.8` as on the command line. */
const host = ref('')
const isOnHosts = computed(() => props.sandbox.state.value?.nodes.some((node) => node.host !== undefined))
watch(request, (now) => {
  if (now !== null) return
  confirmed.value = null
  host.value = ''
})
const impact = computed(() => {
  if (request.value === null || hasFixedMembership.value) return null
  const members = confirmed.value ?? props.members
  if (protocolInfo.value.leaderless) return leaderlessImpactOf(request.value, members)
  const witnesses =
    props.sandbox.state.value?.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [nodeId] : [])) ?? []
  return protocolInfo.value.configurationGroup
    ? impactWithWitnesses(request.value, members, witnesses)
    : membershipImpactOf(request.value, members)
})
/** Member kind of the node being added. */
const joinsAs = computed<MemberKind>({
  get: () => (request.value?.kind === 'add' ? (request.value.member ?? 'voter') : 'voter'),
  set: (member) => {
    request.value = { kind: 'add', member }
  },
})
const doneMessageKey = computed(() => {
  if (request.value?.kind !== 'add') return request.value?.kind ?? 'add'
  return joinsAs.value === 'witness' ? 'addWitness' : hasLearners.value && !isSharded.value ? 'add' : 'replace'
})
const tolerates = computed(() => {
  // Each group of a sharded cluster has its own margin.
  if (impact.value === null || isSharded.value) return []
  const { now, after } = impact.value
  const voters = (n: number): string => t('lab.members.voters', { n }, n)
  return [
    {
      ...now,
      when: `${t('lab.members.now')}: ${voters(now.voters)}, ${t('lab.members.answering', { n: now.answering })}`,
    },
    { ...after, when: `${t('lab.members.after')}: ${voters(after.voters)}` },
  ]
})
const warnings = computed(() =>
  impact.value === null
    ? []
    : request.value?.kind === 'recover'
      ? [t('lab.members.givenUp', { names: impact.value.silent.join(', ') })]
      : [
          ...(impact.value.silent.length > 0
            ? [t('lab.members.unanswered', { names: impact.value.silent.join(', ') })]
            : []),
          ...(impact.value.after.canLose < 1 ? [t('lab.members.small')] : []),
        ],
)
const losses = shallowRef<RecoveryLosses | null>(null)
/**
 * True while the console waits to see whether the groups elect a leader on their own. A loss cannot be confirmed before
 * it is shown.
 */
const awaitsLosses = ref(false)
watch(
  () => request.value?.kind === 'recover' && isSharded.value,
  async (isRequested, _before, onEnd) => {
    ;[awaitsLosses.value, losses.value] = [isRequested, null]
    if (!isRequested) return
    const controller = new AbortController()
    onEnd(() => controller.abort())
    const result = await props.sandbox.losses(controller.signal)
    if (!controller.signal.aborted) [awaitsLosses.value, losses.value] = [false, result.ok ? result.value : null]
  },
  { immediate: true },
)
const shardWarnings = computed(() => {
  const kind = request.value?.kind ?? ''
  if (awaitsLosses.value) return [t('shards.members.asking')]
  if (losses.value === null)
    return isSharded.value && ['transfer', 'remove'].includes(kind) ? [t(`shards.members.${kind}`)] : []
  const { groups, halfDone, hasMore } = losses.value
  return [
    ...groups
      .filter(({ survivor }) => survivor === null)
      .map(({ group, slots }) => t('shards.members.emptied', { group, n: slots })),
    ...halfDone.map(({ id, keys, keyCount }) =>
      t('shards.members.halfDone', { id, keys: [...keys, ...(keyCount > keys.length ? ['…'] : [])].join(', ') }),
    ),
    ...(hasMore ? [t('shards.members.more')] : []),
  ]
})
/**
 * Warning about acknowledged writes that the member cannot hand off and that no intact member is sure to have; null if
 * there can be none.
 */
const lossWarning = computed(() => {
  const [pending, members, { protocol, state }] = [request.value, confirmed.value ?? props.members, props.sandbox]
  const member = members.find(({ id }) => pending !== null && 'nodeId' in pending && id === pending.nodeId)
  if (member === undefined || member.reachability === 'ok') return null
  const all = members.map(({ id, reachability, isRefilling }) => ({
    id,
    isWhole: reachability === 'ok' && !isRefilling,
  }))
  const names = soleHolders(protocol.value ?? 'raft', state.value?.options ?? {}, all, member.id).map(nameOf)
  if (names.length === 0) return null
  return names.length === 1
    ? t('leaderless.givenUp', { name: memberName.value })
    : t('leaderless.givenUpTogether', { names: names.join(', ') })
})

function call(pending: MembershipRequest): Promise<Result<{ readonly nodeId: string } | null>> {
  // Evaluated first, so that only a loss that was shown is accepted.
  const loss = lossWarning.value === null ? {} : { acceptLoss: true }
  confirmed.value = props.members
  const [name, address] = host.value.trim().split('=')
  const placement = name ? { host: { name, ...(address && { address }) } } : {}
  switch (pending.kind) {
    case 'transfer':
      return props.sandbox.transfer(pending.nodeId)
    case 'recover':
      return props.sandbox.recover(props.cluster)
    case 'add':
      return props.sandbox.changeMembers({ kind: 'add', member: pending.member ?? 'voter', ...placement })
    default:
      return props.sandbox.changeMembers({ ...pending, ...placement, ...loss })
  }
}
</script>

<template>
  <PlanDialog
    v-if="request"
    :title="t(`lab.members.titles.${messageKey}`, { name: memberName, cluster })"
    :text="t(`lab.members.texts.${text}`)"
    :confirm="t(`lab.members.confirms.${request.kind}`)"
    :type-name="request.kind === 'recover' || critical || lossWarning ? cluster : undefined"
    :tolerates="tolerates"
    :held="awaitsLosses"
    :warnings="lossWarning ? [lossWarning, ...warnings] : [...warnings, ...shardWarnings]"
    :run="() => call(request ?? { kind: 'add' })"
    :failed="t(`lab.members.failed.${request.kind}`, { name: memberName })"
    :done="
      (changed) => t(`lab.members.done.${doneMessageKey}`, { name: changed ? nameOf(changed.nodeId) : memberName })
    "
    @close="request = null"
  >
    <template v-if="request.kind === 'add' || request.kind === 'replace'" #default="{ busy }">
      <Field
        v-if="request.kind === 'add' && protocolInfo.members.length > 1 && !isSharded"
        class="choice"
        :label="t('lab.members.joinsAs')"
        :hint="t(`lab.members.${protocolInfo.configurationGroup ? 'joinsInOrder' : 'joins'}.${joinsAs}`)"
      >
        <Segmented
          v-model="joinsAs"
          :label="t('lab.members.joinsAs')"
          :options="protocolInfo.members.map((value) => ({ value, text: t(`lab.members.kinds.${value}`) }))"
          :disabled="busy"
        />
      </Field>
      <Field v-if="isOnHosts" class="choice" :label="t('hosts.newNode.host')" :hint="t(`hosts.newNode.${request.kind}`)"
        ><TextInput v-model="host" mono placeholder="db4=10.0.0.8" :maxlength="1024"
      /></Field>
    </template>
  </PlanDialog>
</template>

<style scoped>
.choice {
  margin-bottom: var(--space-3);
}
</style>

<script setup lang="ts">
/** Asks before the members are changed: what it does, and how many failures the cluster takes before and after. */
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Losses } from '../../../../contract/shards'
import type { TopologyNode } from '../../../../core/observe/types'
import type { Result } from '../../../../core/base'
import type { MemberKind } from '../../../../core/machine'
import { PROTOCOLS, soleHolders } from '../../../../core/protocols'
import { Field, Segmented, TextInput } from '../../ui'
import {
  canChangeMembers,
  consequenceOf,
  consequenceWithoutLeader,
  consequenceWithWitnesses,
  type Asking,
} from './membership'
import PlanDialog from './PlanDialog.vue'
import type { Sandbox } from './useSandbox'

const props = defineProps<{ sandbox: Sandbox; cluster: string; critical: boolean; members: readonly TopologyNode[] }>()
const asking = defineModel<Asking | null>({ required: true })
const { t } = useI18n({ useScope: 'global' })

const nameOf = (id: string): string => props.members.find((member) => member.id === id)?.name ?? id
const named = computed(() =>
  asking.value && 'nodeId' in asking.value && asking.value.nodeId !== null ? nameOf(asking.value.nodeId) : '',
)
/** Handing on to anybody is told in other words than to one. */
const wording = computed(() =>
  asking.value?.kind === 'transfer' && asking.value.nodeId === null ? 'transferAny' : (asking.value?.kind ?? 'add'),
)
const isFixed = computed(() => !canChangeMembers(props.sandbox.protocol.value))
const described = computed(() => PROTOCOLS[props.sandbox.protocol.value ?? 'raft'])
const isSharded = computed(() => props.sandbox.state.value?.shards !== undefined)
const hasLearners = computed(() => described.value.members.includes('learner'))
const text = computed(() => {
  if (asking.value?.kind === 'refill' && isFixed.value) return described.value.leaderless ? 'refillStore' : 'refillSame'
  if (asking.value?.kind === 'add' && isSharded.value) return 'addSharded'
  const inOrder: Partial<Record<string, string>> = {
    transfer: 'transferFirst',
    replace: 'replaceInOrder',
    refill: 'replaceInOrder',
  }
  return (hasLearners.value ? undefined : inOrder[asking.value?.kind ?? '']) ?? wording.value
})
/** As they were when it was confirmed: the plan does not change while it is carried out. */
const confirmed = shallowRef<readonly TopologyNode[] | null>(null)
/** Where a new node runs: `db4`, or `db4=10.0.0.8` as on the command line. */
const host = ref('')
const isOnHosts = computed(() => props.sandbox.state.value?.nodes.some((node) => node.host !== undefined))
watch(asking, (now) => {
  if (now !== null) return
  confirmed.value = null
  host.value = ''
})
const consequence = computed(() => {
  if (asking.value === null || isFixed.value) return null
  const members = confirmed.value ?? props.members
  if (described.value.leaderless) return consequenceWithoutLeader(asking.value, members)
  const witnesses =
    props.sandbox.state.value?.nodes.flatMap(({ nodeId, member }) => (member === 'witness' ? [nodeId] : [])) ?? []
  return described.value.configurationGroup
    ? consequenceWithWitnesses(asking.value, members, witnesses)
    : consequenceOf(asking.value, members)
})
/** What a node that is added joins as. */
const joinsAs = computed<MemberKind>({
  get: () => (asking.value?.kind === 'add' ? (asking.value.member ?? 'voter') : 'voter'),
  set: (member) => {
    asking.value = { kind: 'add', member }
  },
})
const doneWording = computed(() => {
  if (asking.value?.kind !== 'add') return asking.value?.kind ?? 'add'
  return joinsAs.value === 'witness' ? 'addWitness' : hasLearners.value && !isSharded.value ? 'add' : 'replace'
})
const tolerates = computed(() => {
  // Each group of a sharded cluster has a margin of its own.
  if (consequence.value === null || isSharded.value) return []
  const { now, after } = consequence.value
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
  consequence.value === null
    ? []
    : asking.value?.kind === 'recover'
      ? [t('lab.members.givenUp', { names: consequence.value.silent.join(', ') })]
      : [
          ...(consequence.value.silent.length > 0
            ? [t('lab.members.unanswered', { names: consequence.value.silent.join(', ') })]
            : []),
          ...(consequence.value.after.canLose < 1 ? [t('lab.members.small')] : []),
        ],
)
const losses = shallowRef<Losses | null>(null)
/** The console first waits whether the groups elect by themselves. Nobody confirms a loss that is not shown yet. */
const awaitsLosses = ref(false)
watch(
  () => asking.value?.kind === 'recover' && isSharded.value,
  async (isAsked, _before, onEnd) => {
    ;[awaitsLosses.value, losses.value] = [isAsked, null]
    if (!isAsked) return
    const ended = new AbortController()
    onEnd(() => ended.abort())
    const result = await props.sandbox.losses(ended.signal)
    if (!ended.signal.aborted) [awaitsLosses.value, losses.value] = [false, result.ok ? result.value : null]
  },
  { immediate: true },
)
const ofShards = computed(() => {
  const kind = asking.value?.kind ?? ''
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
 * Warns of acknowledged writes that the member cannot hand on and that no whole member is sure to hold; null if there
 * can be none.
 */
const lossWarning = computed(() => {
  const [what, members, { protocol, state }] = [asking.value, confirmed.value ?? props.members, props.sandbox]
  const member = members.find(({ id }) => what !== null && 'nodeId' in what && id === what.nodeId)
  if (member === undefined || member.reachability === 'ok') return null
  const all = members.map(({ id, reachability, isRefilling }) => ({
    id,
    isWhole: reachability === 'ok' && !isRefilling,
  }))
  const names = soleHolders(protocol.value ?? 'raft', state.value?.options ?? {}, all, member.id).map(nameOf)
  if (names.length === 0) return null
  return names.length === 1
    ? t('leaderless.givenUp', { name: named.value })
    : t('leaderless.givenUpTogether', { names: names.join(', ') })
})

function call(what: Asking): Promise<Result<{ readonly nodeId: string } | null>> {
  // First: only a loss that was shown is accepted.
  const loss = lossWarning.value === null ? {} : { acceptLoss: true }
  confirmed.value = props.members
  const [name, address] = host.value.trim().split('=')
  const place = name ? { host: { name, ...(address && { address }) } } : {}
  switch (what.kind) {
    case 'transfer':
      return props.sandbox.transfer(what.nodeId)
    case 'recover':
      return props.sandbox.recover(props.cluster)
    case 'add':
      return props.sandbox.changeMembers({ kind: 'add', member: what.member ?? 'voter', ...place })
    default:
      return props.sandbox.changeMembers({ ...what, ...place, ...loss })
  }
}
</script>

<template>
  <PlanDialog
    v-if="asking"
    :title="t(`lab.members.titles.${wording}`, { name: named, cluster })"
    :text="t(`lab.members.texts.${text}`)"
    :confirm="t(`lab.members.confirms.${asking.kind}`)"
    :type-name="asking.kind === 'recover' || critical || lossWarning ? cluster : undefined"
    :tolerates="tolerates"
    :held="awaitsLosses"
    :warnings="lossWarning ? [lossWarning, ...warnings] : [...warnings, ...ofShards]"
    :run="() => call(asking ?? { kind: 'add' })"
    :failed="t(`lab.members.failed.${asking.kind}`, { name: named })"
    :done="(changed) => t(`lab.members.done.${doneWording}`, { name: changed ? nameOf(changed.nodeId) : named })"
    @close="asking = null"
  >
    <template v-if="asking.kind === 'add' || asking.kind === 'replace'" #default="{ busy }">
      <Field
        v-if="asking.kind === 'add' && described.members.length > 1 && !isSharded"
        class="choice"
        :label="t('lab.members.joinsAs')"
        :hint="t(`lab.members.${described.configurationGroup ? 'joinsInOrder' : 'joins'}.${joinsAs}`)"
      >
        <Segmented
          v-model="joinsAs"
          :label="t('lab.members.joinsAs')"
          :options="described.members.map((value) => ({ value, text: t(`lab.members.kinds.${value}`) }))"
          :disabled="busy"
        />
      </Field>
      <Field v-if="isOnHosts" class="choice" :label="t('hosts.newNode.host')" :hint="t(`hosts.newNode.${asking.kind}`)"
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

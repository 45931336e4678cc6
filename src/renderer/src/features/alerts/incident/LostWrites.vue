<script setup lang="ts">
/** The writes that an incident lost: the fork, its figures, and where they are now. `?commits` lists them. */
import { computed, ref } from 'vue'
import { useRoute } from 'vue-router'
import { epochLabels } from '#contract/field-labels'
import type { Incident } from '#contract/incidents'
import type { JudgedLoss } from '#contract/judgement'
import { incidentFields } from '#contract/judgement-fields'
import { isListable } from '#contract/lost-writes'
import { isUnknown } from '#core/observation'
import { sshHostOf } from '#core/observe'
import { useAccess, useClusters, useDerivation, useFormat, useMessageFormatter } from '#renderer/composables'
import { Panel } from '#renderer/ui'
import { labelIn, tr } from '#renderer/ui/i18n'
import ForkDrawing from './ForkDrawing.vue'
import { lossStateLabels } from './labels'
import LostCommits from './LostCommits.vue'
import { useQueryFlag } from './useQueryFlag'

/** `incident` is an account of `whole`, or the same. */
const props = defineProps<{ incident: Incident; whole: Incident; loss: JudgedLoss }>()
const [access, format, formatMessage] = [useAccess(), useFormat(), useMessageFormatter()]
const [clusters, route] = [useClusters(), useRoute()]
const clusterId = computed(() => props.loss.member?.clusterId ?? props.incident.clusterId)
const derivation = useDerivation(() => clusterId.value)
const nodes = computed(() => derivation.value?.topology.nodes ?? [])

/** The failover that the judgement speaks of. Data can also be lost without one. */
const failover = computed(() =>
  [props.incident, ...(props.incident.dependents ?? [])]
    .flatMap((each) => (each.clusterId === clusterId.value ? (each.lostWrites ?? []) : []))
    .filter(({ verdict, onHost }) => verdict === 'lost' || onHost?.count)
    .find(({ formerPrimaryId }) => formerPrimaryId === (props.loss.member?.nodeId ?? formerPrimaryId)),
)
const drawing = computed(() => {
  const { formerPrimaryId, newPrimaryId, fork } = failover.value ?? {}
  const nameOf = (nodeId: string | null | undefined) => nodes.value.find(({ id }) => id === nodeId)?.name
  const [kind] = nodes.value.flatMap(({ fence }) => (isUnknown(fence) ? [] : fence.kind))
  const epochText = (value: string | null | undefined): string =>
    kind && value ? labelIn(epochLabels(value), kind) : ''
  const field = incidentFields(props.incident.judgement, 0).find(({ id }) => id === 'lost-writes')
  return {
    former: props.loss.member?.name ?? nameOf(formerPrimaryId),
    successor: nameOf(newPrimaryId),
    amount: field ? formatMessage(field.value) : '',
    formerEpoch: epochText(fork?.formerEpoch),
    newEpoch: epochText(fork?.newEpoch),
  }
})
const formerName = computed(() => drawing.value.former ?? tr`Former primary`)
const facts = computed(() => {
  const { onHost, fork } = failover.value ?? {}
  const { former, successor, formerEpoch, newEpoch } = drawing.value
  const [from, until] = [onHost?.fromMs, onHost?.toMs ?? onHost?.fromMs].map((atMs) => atMs && format.value.clock(atMs))
  return [
    { id: 'former', label: tr`Former primary`, value: [former, formerEpoch].filter(Boolean).join(' · ') },
    { id: 'successor', label: tr`New primary`, value: [successor, newEpoch].filter(Boolean).join(' · ') },
    { id: 'position', label: tr`Fork position`, value: fork?.position },
    {
      id: 'committed',
      label: tr.context('incidents')`Committed`,
      value: from === until ? from : tr`${from ?? ''} to ${until ?? ''}`,
    },
    {
      id: 'source',
      label: tr`Source`,
      value: onHost?.count ? tr`Files on ${sshHostOf(onHost.host)}` : tr`Quorate’s polls`,
    },
    { id: 'path', label: tr`Location`, value: onHost?.path },
  ].filter(({ value }) => value)
})
/** A path wraps after a slash. */
const pathParts = computed(() => failover.value?.onHost?.path?.split(/(?<=\/)/) ?? [])

const canList = computed(
  () => failover.value?.onHost && isListable(failover.value.onHost) && access.canQuote(clusterId.value),
)
const isListing = ref(false)
/** Of several losses, the link means that of the cluster in its address. */
useQueryFlag(
  'commits',
  () => (isListing.value = !props.whole.accounts || route.params['clusterId'] === clusterId.value),
)
</script>

<template>
  <Panel v-if="failover" :heading="tr`Lost writes`" :note="whole.accounts && clusters.nameOf(clusterId)">
    <template #tools>
      <button v-if="canList && loss.count" type="button" class="q-link" @click="isListing = true">
        {{
          loss.count === 1
            ? tr`List ${format.number(loss.count)} commit`
            : tr`List ${format.number(loss.count)} commits`
        }}
      </button>
    </template>
    <div class="q-stack">
      <ForkDrawing v-bind="drawing" :former="formerName" :successor="drawing.successor ?? tr`New primary`" />
      <p v-if="loss.state !== 'none'" class="state q-inset" :class="loss.state">
        {{ labelIn(lossStateLabels(formerName), loss.state ?? 'unread') }}
      </p>
      <dl class="q-facts">
        <template v-for="{ id, label, value } of facts" :key="id">
          <dt>{{ label }}</dt>
          <dd v-if="id === 'path'" class="mono">
            <template v-for="(part, at) of pathParts" :key="at">{{ part }}<wbr /></template>
          </dd>
          <dd v-else :class="{ mono: id === 'position' }">{{ value }}</dd>
        </template>
      </dl>
    </div>
    <LostCommits v-if="isListing" :incident-id="incident.id" :member="loss.member?.name" @close="isListing = false" />
  </Panel>
</template>

<style scoped>
dl {
  align-items: baseline;
  row-gap: var(--space-1);
}
dt {
  font-size: var(--text-s);
}
dd {
  text-align: end;
}
.state {
  border-radius: var(--radius-m);
  background: var(--state-risk-soft);
  color: var(--state-risk);
  font-size: var(--text-s);
}
.saved {
  background: var(--state-ok-soft);
  color: var(--state-ok);
}
.gone {
  background: var(--state-lost-soft);
  color: var(--state-lost);
}
</style>

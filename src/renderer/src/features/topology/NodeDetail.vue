<script setup lang="ts">
/** Details of one member: each reported value with its source and age, its links, and the available actions. */
import { computed } from 'vue'
import { textOf } from '#core/base'
import { isUnknown, offeredAddressOf, type GroupObservation, type NodeObservation } from '#core/observation'
import type { TopologyLink, TopologyNode } from '#core/observe/types'
import type { NodeProcessState } from '#contract/managed'
import { useFormat } from '../../composables'
import { kindText, ratesOf, roleTextOf, rttText } from '../../composables/drawing/drawing'
import { actionsFor, isDestructive, type NodeAction } from '../../composables/managed/actions'
import { AgeText, Badge, Button, ReportedValue, CopyButton, StaleBadge } from '../../ui'
import { useTerms } from '../../composables/state/useTerms'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import OperateMenu from '../../components/operations/OperateMenu.vue'
import { MEMBER_ACTION_LABELS } from '../../composables/labels/managed'
import {
  JOINT_VOTE_LABELS,
  LINK_STATE_LABELS,
  REACHABILITY_LABELS,
  reportedFieldLabels,
} from '../../composables/labels/members'
import { findLabel, labelIn, locale, tr, translate } from '../../ui/i18n'
import AttachedMember from './AttachedMember.vue'
import { MEMBER_EXTRA_LABELS, TOPOLOGY_PATH_LABELS } from './labels'
import TlsChange from './TlsChange.vue'
import MemberLinks from './MemberLinks.vue'
import { extraName, reportedFieldsOf } from './model'
import RestoreButton from './RestoreButton.vue'
import type { Card } from './useCards'

const props = defineProps<{
  clusterId: string
  node: TopologyNode
  observation: NodeObservation | null
  /** Its last response, if it does not respond now. */
  last: NodeObservation | undefined
  card: Card | undefined
  links: readonly TopologyLink[]
  nameOf: (id: string) => string
  /** The selected time; null while live. */
  viewMs: number | null
  process: NodeProcessState | null
  /** The SSH host that the member runs on; null if it is local or not managed by this console. */
  host: string | null
  busy: boolean
}>()
const emit = defineEmits<{ act: [action: NodeAction]; selectLink: [from: string, to: string] }>()
const format = useFormat()

const processes = computed(() => new Map(props.process ? [[props.node.id, props.process]] : []))
const terms = useTerms(() => props.clusterId)
const report = computed(() => props.last ?? props.observation)
/** Further groups appear only on the groups page. */
const GROUPS_SHOWN_MAX = 3
const groups = computed(() =>
  (report.value
    ? reportedFieldsOf({ ...report.value, groups: report.value.groups.slice(0, GROUPS_SHOWN_MAX) }, props.nameOf)
    : []
  ).map(({ group, lines }) => ({
    group,
    lines: lines
      .filter(({ key }) => key !== 'committed' || group.rule !== 'primary')
      .filter(({ value }) => !isUnknown(value) || !['not-supported', 'not-reported'].includes(value.unknown)),
  })),
)
function labelOf(
  key: 'leader' | keyof ReturnType<typeof reportedFieldLabels>,
  { fence, rule, role }: GroupObservation,
): string {
  if (key === 'epoch' && !isUnknown(fence)) return terms.epoch(fence.kind)
  const { stages } = terms.own.value
  if (stages && (key === 'persisted' || key === 'applied')) return translate(stages[key])
  if (key !== 'leader')
    return labelIn(reportedFieldLabels(terms.own.value.position ? terms.position.value : tr`entry`), key)
  return rule !== 'primary' ? terms.role('leader') : role === 'primary' ? terms.role(role) : tr`Follows`
}
const actions = computed(() => (props.process ? actionsFor(props.process) : []))
const claimOf = (
  value: string | { readonly unknown: string },
): { value: string; by: string; atMs: number } | { unknown: string; by: string; atMs: number } => {
  const source = { by: props.node.id, atMs: report.value?.atMs ?? 0 }
  return typeof value === 'string' ? { value, ...source } : { unknown: value.unknown, ...source }
}
const formatClaim = (key: string, value: string): string =>
  key === 'role'
    ? terms.role(value)
    : key !== 'epoch' && /^\d+$/.test(value)
      ? format.value.number(BigInt(value))
      : value === '∅'
        ? tr`none`
        : value
const storage = computed(() => {
  const used = report.value?.storage.usedBytes
  return used === undefined || isUnknown(used) ? null : format.value.bytes(used)
})
function extraText(key: string, value: string | number | bigint | boolean): string {
  if (typeof value === 'boolean') return value ? tr`yes` : tr`no`
  if (typeof value !== 'number') return String(value)
  return key.endsWith('Ms')
    ? format.value.milliseconds(value)
    : Number.isInteger(value)
      ? String(value)
      : format.value.number(value, 2)
}
const clientAddress = computed(() => offeredAddressOf(props.observation))
const extraLabel = (key: string): string | null => findLabel(MEMBER_EXTRA_LABELS, key) ?? null
const extras = computed(() => [
  { name: tr`Member ID`, text: props.node.id, isId: true },
  ...Object.entries(report.value?.extras ?? {})
    .filter(([, value]) => value !== '')
    .map(([key, value]) => ({
      name: extraName(key, extraLabel),
      text: extraText(key, value),
      isId: typeof value === 'string' || /id$/i.test(key),
    })),
])
</script>

<template>
  <div class="detail" :class="{ old: last }">
    <header>
      <div>
        <p class="role">
          <ConditionMark v-if="card" badge :condition="card.condition">{{ card.state }}</ConditionMark>
          {{ card?.role ?? roleTextOf(node, processes, terms.role) }}
          <Badge v-if="node.half || !(node.voter || node.joining)" outline>{{
            node.half ? labelIn(JOINT_VOTE_LABELS, node.half) : tr`non-voting`
          }}</Badge>
        </p>
        <p class="mono faint">
          <template v-if="host !== null">{{ host }} · </template>{{ node.endpoint }}
          <CopyButton v-if="node.endpoint !== ''" bare :text="node.endpoint" :label="tr`Copy: ${tr`Endpoint`}`" />
        </p>
        <p v-if="clientAddress" class="faint">
          {{ tr`Client endpoint` }} <span class="mono">{{ clientAddress }}</span>
          <CopyButton bare :text="clientAddress" :label="tr`Copy: ${tr`Client endpoint`}`" />
        </p>
        <p v-if="observation" class="faint">
          {{
            node.endpoint === '' && observation.source.endpoint === ''
              ? tr`not polled: it has no address`
              : labelIn(TOPOLOGY_PATH_LABELS, observation.source.path)
          }}
          · <StaleBadge v-if="node.stale" :at-ms="observation.atMs" :now-ms="viewMs" /><AgeText
            v-else
            :at-ms="observation.atMs"
            :now-ms="viewMs"
          />
        </p>
      </div>
    </header>
    <MemberLinks :cluster-id="clusterId" :node-id="node.id" />
    <p v-if="card?.firstCopy">{{ tr`First copy` }} · {{ card.firstCopy }}</p>
    <p v-else-if="observation && observation.reachability !== 'ok' && !node.plannedStop" class="reason">
      {{ labelIn(REACHABILITY_LABELS, observation.reachability)
      }}<span v-if="observation.reason" class="said">{{ translate(textOf(observation, 'reason')) }}</span>
    </p>
    <p v-if="!observation" class="reason">{{ tr`Not seen since the console started.` }}</p>
    <div v-if="viewMs === null" class="q-row">
      <RestoreButton :cluster-id="clusterId" :node="node" /><OperateMenu :cluster-id="clusterId" :member="node" />
    </div>
    <TlsChange
      v-if="observation?.tlsChange && viewMs === null"
      :cluster-id="clusterId"
      :name="observation.name"
      :change="observation.tlsChange"
    />
    <AttachedMember
      v-if="observation && viewMs === null && !node.plannedStop && !node.joining"
      :key="node.id"
      :observation="observation"
    />
    <div v-if="actions.length" class="actions" role="toolbar" :aria-label="tr`Actions for ${node.name}`">
      <Button
        v-for="action of actions"
        :key="action"
        size="s"
        :variant="isDestructive(action) ? 'danger' : 'default'"
        :busy="busy"
        @press="emit('act', action)"
        >{{ labelIn(MEMBER_ACTION_LABELS, action) }}</Button
      >
    </div>
    <p v-if="last" class="faint">
      {{ tr`The values below are from the member’s last response, at ${format.when(last.atMs)}.` }}
    </p>
    <section v-for="{ group, lines } of groups" :key="group.groupId">
      <h3>
        {{
          group.purpose
            ? tr`Configuration group`
            : groups.length > 1 && !group.route
              ? group.groupId
              : tr`Reported by ${node.name}`
        }}
      </h3>
      <dl>
        <template v-for="line of lines" :key="line.key">
          <dt>
            {{ labelOf(line.key, group) }}
          </dt>
          <dd>
            <ReportedValue
              :claim="claimOf(line.value)"
              :by-name="node.name"
              :now-ms="viewMs"
              :text="typeof line.value === 'string' ? formatClaim(line.key, line.value) : '–'"
            />
          </dd>
        </template>
      </dl>
    </section>
    <p v-if="observation && (observation.hasMoreGroups || observation.groups.length > groups.length)" class="faint">
      {{ tr`This member belongs to more groups. See the group list for details.` }}
    </p>
    <section v-if="links.some(({ state }) => state !== 'unknown')">
      <h3>{{ tr`Links from ${node.name}` }}</h3>
      <ul class="links">
        <li v-for="link of links" :key="link.to">
          <button type="button" class="link" :class="link.state" @click="emit('selectLink', link.from, link.to)">
            <span>→ {{ nameOf(link.to) }}</span><span>{{ labelIn(LINK_STATE_LABELS, link.state) }}</span
            ><span class="figure">{{ rttText(link.rttMs, locale) ?? '–' }}</span>
          </button>
          <p v-if="ratesOf(link).length" class="faint rates">
            {{
              ratesOf(link)
                .map((rate) => `${kindText(rate.kind)} ${format.number(rate.perSecond, rate.perSecond < 10 ? 1 : 0)}/s`)
                .join(' · ')
            }}
          </p>
        </li>
      </ul>
    </section>
    <section v-if="report">
      <h3>{{ tr`More` }}</h3>
      <dl>
        <dt>{{ tr`Response time` }}</dt>
        <dd>{{ isUnknown(report.rttMs) ? '–' : format.milliseconds(report.rttMs) }}</dd>
        <dt>{{ terms.own.value.database ? tr`Manager version` : tr`Version` }}</dt>
        <dd>{{ isUnknown(report.version) ? '–' : report.version }}</dd>
        <template v-if="storage"
          ><dt>{{ tr`Storage` }}</dt>
          <dd>{{ storage }}</dd></template
        >
        <template v-for="{ name, text, isId } of extras" :key="name">
          <dt>{{ name }}</dt>
          <dd :class="{ mono: isId }">
            {{ text }}<CopyButton v-if="isId" bare :text="text" :label="tr`Copy: ${name}`" />
          </dd>
        </template>
      </dl>
      <p v-for="alarm of report.alarms" :key="`${alarm.code} ${alarm.about ?? ''}`" class="reason">
        <b>{{ alarm.code }}</b> {{ translate(textOf(alarm, 'text')) }}
      </p>
    </section>
  </div>
</template>

<style scoped>
.detail {
  display: flex;
  flex-direction: column;
  gap: var(--space-4);
}
.old dd {
  color: var(--text-3);
}
.role {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  margin-bottom: var(--space-1);
  font-weight: var(--weight-strong);
}
.reason {
  padding: var(--space-2);
  font-size: var(--text-s);
  color: var(--state-lost);
  background: var(--state-lost-soft);
  border-radius: var(--radius-s);
}
.said {
  display: block;
  color: var(--text-2);
}
.actions {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
}
h3 {
  margin-bottom: var(--space-1);
}
dl {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 3px var(--space-3);
  margin: 0;
}
dt {
  color: var(--text-3);
  font-size: var(--text-s);
  align-self: center;
}
dd {
  text-align: right;
  overflow-wrap: anywhere;
}
.link {
  display: grid;
  grid-template-columns: 1fr auto 72px;
  gap: var(--space-2);
  width: 100%;
  padding: 3px var(--space-2);
  border: 0;
  background: none;
  text-align: left;
  border-radius: var(--radius-s);
}
.link:hover {
  background: var(--surface-hover);
}
.link.down {
  color: var(--state-lost);
}
.link .figure {
  text-align: right;
}
.rates {
  padding-left: var(--space-4);
}
</style>

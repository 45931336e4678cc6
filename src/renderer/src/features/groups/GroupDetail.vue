<script setup lang="ts">
/** Details of one group: its summary, each member's report, and the recommended action. */
import { computed } from 'vue'
import { ROLE_LABELS } from '#contract/field-labels'
import { isUnknown, type Measured, type Position } from '#core/observation'
import { useFailureFormatter, useFormat, useMessageFormatter } from '../../composables'
import LeaderEpoch from '../../components/epoch/LeaderEpoch.vue'
import { useGroupView } from '../../composables/groups/useGroupView'
import { conditionOf } from '#core/observe/condition'
import ConditionMark from '../../components/ranking/ConditionMark.vue'
import StateSummary from '../../components/ranking/StateSummary.vue'
import MemberMark from '../../components/groups/MemberMark.vue'
import { reportedFieldLabels } from '../../composables/labels/members'
import { FailureNotice, LoadingState } from '../../ui'
import { findLabel, labelIn, tr } from '../../ui/i18n'
import { GROUP_PLACE_LABELS, PAGE_VIEW_LABELS } from './labels'

const LOG_POSITIONS = ['last', 'committed', 'applied'] as const

const props = defineProps<{ clusterId: string; groupId: string }>()
const [format, formatMessage, describeFailure] = [useFormat(), useMessageFormatter(), useFailureFormatter()]
const { view, failure } = useGroupView(props.clusterId, () => props.groupId)
const brief = computed(() => view.value?.derivation.groups[0])
const nameOf = (id: string): string =>
  [...(view.value?.moment.expected ?? []), ...(view.value?.moment.outsiders ?? [])].find((each) => each.id === id)
    ?.name ?? id
const members = computed(() =>
  (brief.value?.members ?? []).map((member) => {
    const observation = view.value?.moment.observations.find(({ nodeId }) => nodeId === member.nodeId)
    return {
      member,
      word: observation?.groups[0],
      silence: observation?.reachability === 'ok' ? tr`does not report this group` : tr`not responding`,
    }
  }),
)
const position = (at: Measured<Position>): string => (isUnknown(at) ? '–' : format.value.number(at.value))
const leader = (id: Measured<string | null>): string => (isUnknown(id) ? '–' : id === null ? tr`none` : nameOf(id))
const issue = computed(
  () =>
    view.value?.derivation.issues.find(({ severity }) => severity === 'critical') ?? view.value?.derivation.issues[0],
)
</script>

<template>
  <FailureNotice v-if="failure" :title="tr`Could not load this group`" :words="describeFailure(failure)" />
  <LoadingState v-else-if="!view || !brief" :rows="4" />
  <div v-else class="detail">
    <p class="state">
      <ConditionMark bare :condition="conditionOf(brief)" :size-px="15" /><StateSummary
        :sentence="view.derivation.sentence"
      />
    </p>
    <section>
      <h3>{{ tr`Status reported by each member` }}</h3>
      <div v-for="{ member, word, silence } of members" :key="member.nodeId" class="member">
        <p class="who">
          <MemberMark :member="member" :group="brief" /><b>{{ member.name }}</b>
          <span class="faint">{{ !word ? silence : isUnknown(word.role) ? '' : labelIn(ROLE_LABELS, word.role) }}</span
          ><LeaderEpoch v-if="word && !isUnknown(word.fence)" :fence="word.fence" />
        </p>
        <dl v-if="word">
          <dt>{{ tr`Leader` }}</dt>
          <dd>{{ leader(word.leaderId) }}</dd>
          <template v-if="word.isr">
            <dt>{{ tr`In sync` }}</dt>
            <dd>{{ word.isr.ids.map(nameOf).join(', ') || '–' }}</dd>
          </template>
          <template v-for="place of LOG_POSITIONS.filter((each) => !word?.isr || each !== 'applied')" :key="place"
            ><dt>
              {{
                word.isr
                  ? findLabel(GROUP_PLACE_LABELS[brief.kind], place)
                  : labelIn(reportedFieldLabels(tr`entry`), place)
              }}
            </dt>
            <dd>{{ position(word.log[place]) }}</dd></template
          >
        </dl>
      </div>
    </section>
    <template v-if="issue">
      <section>
        <h3>{{ tr`Likely cause` }}</h3>
        <p>{{ formatMessage({ key: issue.cause, parameters: issue.sentence.parameters }) }}</p>
      </section>
      <section>
        <h3>{{ tr.context('groups')`What to do` }}</h3>
        <p>{{ formatMessage({ key: issue.advice, parameters: issue.sentence.parameters }) }}</p>
      </section>
    </template>
    <p class="links">
      <RouterLink
        v-for="name of ['consensus', 'replication']"
        :key="name"
        :to="{ name, params: { clusterId }, query: { group: groupId } }"
        >{{ labelIn(PAGE_VIEW_LABELS, name) }}</RouterLink
      >
    </p>
  </div>
</template>

<style scoped>
.detail {
  display: flex;
  flex-direction: column;
  gap: var(--space-4);
}
.state {
  display: flex;
  align-items: flex-start;
  gap: var(--space-2);
}
.state > :first-child {
  margin-top: 2px;
}
h3 {
  margin-bottom: var(--space-1);
}
.member {
  padding: var(--space-2) 0;
  border-top: 1px solid var(--line);
}
.who {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
.who .faint {
  flex: 1;
}
dl {
  display: grid;
  grid-template-columns: auto 1fr;
  gap: 1px var(--space-3);
  margin: var(--space-1) 0 0 22px;
}
dt {
  align-self: center;
  color: var(--text-3);
  font-size: var(--text-s);
}
dd {
  text-align: right;
  font-variant-numeric: tabular-nums;
  overflow-wrap: anywhere;
}
.links {
  display: flex;
  gap: var(--space-4);
}
</style>

<script setup lang="ts">
/** The conditions of a plan: the open ones with their reason and remedy, then the met ones, folded. */
import { computed } from 'vue'
import type { PlanCondition } from '#contract/plans'
import { isReadOnly } from '../../composables/operations/form'
import { Badge, Checkbox } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { STATUS_LABELS } from './labels'
import ScriptText from './ScriptText.vue'
import SetupButtons from './SetupButtons.vue'
import StatusMark from './StatusMark.vue'

/** Without `waived`, the waivers cannot be changed. With a cluster, what a condition lacks can be set up. */
const props = defineProps<{ conditions: readonly PlanCondition[]; waived?: readonly string[]; clusterId?: string }>()
const emit = defineEmits<{ waive: [code: string, isWaived: boolean]; changed: [] }>()
const clusterOf = (condition: PlanCondition): string | undefined => condition.clusterId ?? props.clusterId
const met = computed(() => props.conditions.filter(({ status }) => status === 'met'))
const open = computed(() =>
  props.conditions
    .filter((each) => each.status !== 'met' && !(clusterOf(each) && isReadOnly(each)))
    .map((each) => ({
      ...each,
      cluster: clusterOf(each),
      shown: each.isWaived && each.status === 'unknown' ? ('waived' as const) : each.status,
    })),
)
const TONES = { met: 'ok', 'not-met': 'lost', unknown: 'risk', waived: 'unknown' } as const
</script>

<template>
  <section v-if="conditions.length > 0" class="conditions">
    <h3 v-if="open.length > 0">{{ tr`Outstanding conditions` }}</h3>
    <ul v-if="open.length > 0" class="open">
      <li
        v-for="({ code, text, status, shown, reason, canWaive, onlyWarns, command, cluster }, at) of open"
        :key="`${code} ${at}`"
      >
        <StatusMark :status="shown" />
        <div>
          <p>
            <b>{{ translate(text) }}</b>
            <Badge :tone="TONES[shown]" aria-hidden="true">{{ labelIn(STATUS_LABELS, shown) }}</Badge>
          </p>
          <p v-if="reason">{{ translate(reason.message) }}</p>
          <SetupButtons
            v-if="cluster && reason?.advice"
            v-slot="{ advice }"
            :key="cluster"
            :cluster-id="cluster"
            :advice="reason.advice"
            @changed="emit('changed')"
          >
            <p class="advice">{{ translate(advice) }}</p>
          </SetupButtons>
          <p v-else-if="reason?.advice" class="advice">{{ translate(reason.advice) }}</p>
          <ScriptText v-if="command" :label="tr`Checked with a read-only shell command`" :script="command" />
          <template v-if="waived && status === 'unknown' && !onlyWarns">
            <Checkbox
              v-if="canWaive"
              :model-value="waived.includes(code)"
              :label="tr`Proceed without this check`"
              @update:model-value="emit('waive', code, $event)"
            />
            <p v-else class="faint">{{ tr`This condition cannot be waived.` }}</p>
          </template>
        </div>
      </li>
    </ul>
    <details v-if="met.length > 0">
      <summary>{{ tr`${met.length} of ${conditions.length} conditions met` }}</summary>
      <ul>
        <li v-for="({ code, text, command }, at) of met" :key="`${code} ${at}`">
          <StatusMark status="met" />
          <div>
            <p>{{ translate(text) }}</p>
            <ScriptText v-if="command" :label="tr`Checked with a read-only shell command`" :script="command" />
          </div>
        </li>
      </ul>
    </details>
  </section>
</template>

<style scoped>
.conditions,
ul,
li > div {
  display: grid;
  gap: var(--space-1);
  min-width: 0;
}
.open {
  gap: var(--space-2);
}
li {
  display: flex;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
li > div {
  flex: 1;
}
b {
  margin-right: var(--space-2);
  font-weight: var(--weight-medium);
}
.advice {
  color: var(--text-2);
  white-space: pre-wrap;
}
summary {
  width: fit-content;
}
details > ul {
  margin-top: var(--space-1);
}
</style>

<script setup lang="ts">
/**
 * Asks before the options are changed: the new values, what would happen to which member, and what the cluster
 * tolerates meanwhile.
 */
import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { Result } from '../../../../core/base'
import type { OptionsPlan, SandboxState } from '../../../../contract/sandbox'
import { changedOptions, optionNames, OPTIONS, type ProtocolOptions } from '../../../../core/protocols'
import OptionFields from '../../composables/sandbox/OptionFields.vue'
import PlanDialog from '../../composables/sandbox/PlanDialog.vue'
import type { Sandbox } from '../../composables/sandbox/useSandbox'
import { shownAs } from './options'
import { useOptionText } from './useOptionText'

/** `goOn`: nothing new, only the members that are left. */
const asking = defineModel<'change' | 'goOn' | null>({ required: true })
const props = defineProps<{ sandbox: Sandbox; state: SandboxState; cluster: string; critical: boolean }>()
const PLAN_AFTER_MS = 200
const { t } = useI18n()
const textOf = useOptionText()
const draft = ref<ProtocolOptions>({})
/** Null while it is being made. */
const planned = shallowRef<Result<OptionsPlan> | null>(null)
const plan = computed(() => (planned.value?.ok ? planned.value.value : null))
const refused = computed(() => (planned.value?.ok === false ? planned.value.error : (plan.value?.refused ?? null)))
let asked = 0

const wanted = computed(() =>
  asking.value === 'goOn' ? {} : changedOptions(props.state.protocol, props.state.options, draft.value),
)
const isSame = computed(() => asking.value === 'change' && Object.keys(wanted.value).length === 0)
const electable = computed(() =>
  props.state.nodes.filter(({ member }) => member !== 'witness').map(({ nodeId }) => nodeId),
)
const runs = computed(() => props.state.phase !== 'stopped')
const held = computed(() =>
  Object.fromEntries(
    optionNames(props.state.protocol)
      .filter((option) => runs.value && OPTIONS[option].changes === 'stopped')
      .map((option) => [option, t('options.dialog.held')]),
  ),
)

watch(asking, (now) => {
  if (now !== null) draft.value = props.state.options
})
watch([asking, wanted], () => {
  asked += 1
  planned.value = null
  if (asking.value !== null && !isSame.value)
    setTimeout(() => void look(asked), asking.value === 'goOn' ? 0 : PLAN_AFTER_MS, asked)
})
/** Only the answer to the newest question counts. */
async function look(question: number): Promise<void> {
  const result = question === asked ? await props.sandbox.planOptions(wanted.value) : null
  if (question === asked) planned.value = result
}
const tolerates = computed(() =>
  plan.value === null || plan.value.canLose === null || plan.value.restarts.length === 0
    ? []
    : [
        { canLose: plan.value.canLose, when: t('lab.members.now') },
        { canLose: plan.value.canLose - 1, when: t('options.dialog.meanwhile') },
      ],
)
</script>

<template>
  <PlanDialog
    v-if="asking"
    :title="t(`options.dialog.${asking === 'goOn' ? 'goOnTitle' : 'title'}`, { cluster })"
    :text="t('options.dialog.text')"
    :confirm="t(`options.dialog.${asking === 'goOn' ? 'goOn' : 'confirm'}`)"
    :type-name="critical ? cluster : undefined"
    :held="plan === null"
    :tolerates="tolerates"
    :refused="refused"
    :run="() => sandbox.setOptions(wanted)"
    :failed="t('options.dialog.failed')"
    :done="({ restarts }) => t(`options.dialog.${restarts.length > 0 ? 'begun' : 'remembered'}`)"
    @close="asking = null"
  >
    <template #default="{ busy }">
      <OptionFields
        v-if="asking === 'change'"
        v-model="draft"
        :protocol="state.protocol"
        :is-sharded="state.shards !== undefined"
        :members="electable"
        :held="held"
        :disabled="busy"
      />
      <section
        class="plan"
        :class="{ ruled: asking === 'change' }"
        :aria-label="t('options.dialog.plan')"
        :aria-busy="planned === null && !isSame"
      >
        <h3>{{ t('options.dialog.plan') }}</h3>
        <p v-if="isSame" class="faint">{{ t('options.dialog.same') }}</p>
        <template v-else-if="plan">
          <ul v-if="plan.changes.length > 0" class="changes">
            <li v-for="each of plan.changes" :key="each.option">
              <span>{{ t(`options.names.${each.option}`) }}</span
              ><strong>{{
                t('options.dialog.from', {
                  from: textOf(shownAs(each.option, each.from)),
                  to: textOf(shownAs(each.option, each.to)),
                })
              }}</strong>
            </li>
          </ul>
          <p v-if="!refused">{{ t(`options.dialog.${plan.restarts.length === 0 ? 'stopped' : 'rolling'}`) }}</p>
          <ol v-if="!refused" class="order">
            <li v-for="each of plan.restarts" :key="each.nodeId">
              <strong>{{ each.nodeId }}</strong
              ><span v-if="each.leads" class="faint">{{ t('options.dialog.leads') }}</span>
            </li>
          </ol>
          <p v-if="plan.later.length > 0" class="faint">
            {{ t('options.dialog.later', { names: plan.later.join(', ') }) }}
          </p>
        </template>
        <p v-else-if="!refused" class="faint">{{ t('page.loading') }}</p>
      </section>
    </template>
  </PlanDialog>
</template>

<style scoped>
.plan {
  display: grid;
  gap: var(--space-2);
  min-height: 62px;
  align-content: start;
  padding-bottom: var(--space-3);
}
.plan.ruled {
  margin-top: var(--space-4);
  padding-top: var(--space-3);
  border-top: 1px solid var(--line);
}
.changes li {
  display: flex;
  justify-content: space-between;
  gap: var(--space-3);
  font-variant-numeric: tabular-nums;
}
.order {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
  counter-reset: member;
}
.order li {
  display: flex;
  align-items: baseline;
  gap: var(--space-1);
}
.order li::before {
  counter-increment: member;
  content: counter(member) '.';
  color: var(--text-3);
  font-variant-numeric: tabular-nums;
}
</style>

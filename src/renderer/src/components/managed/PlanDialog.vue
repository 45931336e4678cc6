<script setup lang="ts" generic="Value">
/**
 * Confirms a change to a cluster: shows its effect, the fault tolerance before and after, and any reason for refusal.
 */
import { ref } from 'vue'
import type { Failure, Result } from '#core/base'
import { ConfirmDialog, FailureNotice, Notice } from '../../ui'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { failureTextWithDetail } from '../../composables/failure/messages'
import { useToasts } from '../../composables/toasts/toasts'
import { tr } from '../../ui/i18n'

const props = defineProps<{
  title: string
  text: string
  confirm: string
  typeName?: string | undefined
  /** Disables confirmation while there is nothing to confirm yet. */
  held?: boolean
  /** How many more voters may fail, with a label for each stage. */ tolerates?: readonly {
    readonly canLose: number
    readonly when: string
  }[]
  warnings?: readonly string[]
  refused?: Failure | null
  run: () => Promise<Result<Value>>
  /** Titles for failure and success. */ failed: string
  done: (value: Value) => string
}>()
const emit = defineEmits<{ close: [] }>()
const toasts = useToasts()
const formatFailure = useFailureFormatter()
const busy = ref(false)
const error = ref<string | null>(null)

async function confirmed(): Promise<void> {
  busy.value = true
  const result = await props.run()
  busy.value = false
  if (!result.ok) return void (error.value = `${props.failed}. ${failureTextWithDetail(formatFailure(result.error))}`)
  toasts.update('operation', props.done(result.value))
  emit('close')
}
</script>

<template>
  <ConfirmDialog
    :open="true"
    :title="title"
    :description="text"
    :confirm="confirm"
    :type-name="typeName"
    :held="held === true || Boolean(refused)"
    :busy="busy"
    :error="error"
    @update:open="
      (open) => {
        if (!open) emit('close')
      }
    "
    @confirm="confirmed"
  >
    <slot :busy="busy" />
    <FailureNotice v-if="refused" :words="formatFailure(refused)" />
    <table v-else-if="tolerates?.length" class="standing">
      <caption class="visually-hidden">
        {{ tr`Failures tolerated` }}
      </caption>
      <thead>
        <tr>
          <td />
          <th v-for="{ when } of tolerates" :key="when" scope="col">{{ when }}</th>
        </tr>
      </thead>
      <tbody>
        <tr>
          <th scope="row">{{ tr`Failures tolerated` }}</th>
          <td
            v-for="({ canLose, when }, i) of tolerates"
            :key="when"
            class="figure"
            :class="{ worse: i > 0 && canLose < (tolerates[0]?.canLose ?? 0) }"
          >
            {{ canLose < 0 ? tr`Writes have stopped` : canLose }}
          </td>
        </tr>
      </tbody>
    </table>
    <Notice v-for="warning of warnings" :key="warning" severity="warning">{{ warning }}</Notice>
  </ConfirmDialog>
</template>

<style scoped>
.standing {
  width: 100%;
  font-variant-numeric: tabular-nums;
}
th,
td {
  padding: 3px var(--space-3) 3px 0;
  text-align: left;
}
thead th {
  color: var(--text-3);
  font-size: var(--text-s);
  font-weight: var(--weight-medium);
}
.figure {
  font-size: var(--figure-m);
}
.worse {
  color: var(--state-lost);
  font-weight: var(--weight-strong);
}
</style>

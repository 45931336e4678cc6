<script setup lang="ts">
/**
 * A form in a dialog. It owns the request, its failure, the buttons and Enter, and closes once the request succeeds.
 * The slots `notices` and `buttons` get `run`, which treats another request alike, such as a removal. Where the
 * slot `failure` renders nothing, the usual notice shows.
 */
import { useId } from 'vue'
import { ok, type Result } from '#core/base'
import { useFailureFormatter, useRequest } from '../../composables'
import { Button, Dialog, FailureNotice } from '../../ui'
import { tr } from '../../ui/i18n'

/** Null keeps the form open without a failure, as when a field shows its own mistake. */
type Outcome = Result<unknown> | null
type Send = (signal: AbortSignal) => Outcome | Promise<Outcome>

const props = defineProps<{
  title: string
  description?: string
  widthPx?: number
  /** The text of the button that sends. */
  action: string
  send: Send
  disabled?: boolean
  danger?: boolean
}>()
const emit = defineEmits<{ done: []; close: [] }>()
const formatFailure = useFailureFormatter()
const formId = useId()

const request = useRequest(async (signal, send: Send): Promise<Result<{ isDone: boolean }>> => {
  const outcome = await send(signal)
  return outcome === null || outcome.ok ? ok({ isDone: outcome !== null }) : outcome
})
const { busy, failure } = request
async function run(send: Send): Promise<void> {
  if (busy.value) return
  const result = await request.run(send)
  if (!result?.ok || !result.value.isDone) return
  emit('done')
  emit('close')
}
function submit(): void {
  if (!props.disabled) void run(props.send)
}
</script>

<template>
  <Dialog open stays :title="title" :description="description" :width-px="widthPx" @update:open="emit('close')">
    <form :id="formId" class="q-stack" novalidate @submit.prevent="submit"><slot /></form>
    <template #foot>
      <div v-if="failure || $slots['notices']" class="q-stack notices">
        <slot v-if="failure" name="failure" :failure="failure"><FailureNotice :words="formatFailure(failure)" /></slot>
        <slot name="notices" :run="run" />
      </div>
      <Button @press="emit('close')">{{ tr`Cancel` }}</Button>
      <slot name="buttons" :run="run" />
      <Button type="submit" :form="formId" :variant="danger ? 'danger' : 'primary'" :disabled="disabled" :busy="busy">{{
        action
      }}</Button>
    </template>
  </Dialog>
</template>

<style scoped>
.notices {
  flex-basis: 100%;
}
</style>

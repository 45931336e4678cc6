<script setup lang="ts">
/** Shows why a member is unreachable and how to fix it. The hint can be copied, since it may contain a command. */
import { computed } from 'vue'
import { asTranslations, textOf, type Failure } from '#core/base'
import { CopyButton } from '../../ui'
import { useFailureFormatter } from '../../composables/failure/useFailureFormatter'
import { tr, translate } from '../../ui/i18n'

const props = defineProps<{ failure: Failure }>()
const formatFailure = useFailureFormatter()
const formatted = computed(() => formatFailure(props.failure))
const message = computed(() => translate(textOf(props.failure, 'message')))
const isGeneric = computed(() => formatted.value.text !== message.value)
const hint = computed(() => {
  const text = asTranslations(textOf(props.failure, 'hint') ?? '')
  const command = text.statement ?? null
  return { advice: translate(text).replace(command ?? '', ''), command }
})
</script>

<template>
  <div class="remedy">
    <p class="what">{{ formatted.text }}</p>
    <p v-if="isGeneric">{{ formatted.hint }}</p>
    <p :class="{ faint: isGeneric }" :lang="isGeneric ? 'en' : undefined">
      {{ isGeneric ? message : '' }} {{ hint.advice }}
      <CopyButton v-if="hint.advice && hint.command === null" bare :text="hint.advice" :label="tr`Copy the hint`" />
    </p>
    <p v-if="hint.command !== null" class="command">
      <code class="mono">{{ hint.command }}</code><CopyButton :text="hint.command" />
    </p>
  </div>
</template>

<style scoped>
.remedy {
  display: grid;
  gap: 2px;
  min-width: 0;
  overflow-wrap: anywhere;
  user-select: text;
}
.what {
  color: var(--state-lost);
  font-weight: var(--weight-medium);
}
.command {
  display: flex;
  align-items: flex-start;
  justify-content: space-between;
  gap: var(--space-2);
  padding: var(--space-2);
  border: 1px solid var(--line);
  border-radius: var(--radius-s);
  background: var(--surface-1);
}
code {
  align-self: center;
  white-space: pre-wrap;
}
</style>

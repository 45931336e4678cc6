<script setup lang="ts">
/**
 * Shows a failure as a notice. `title` names the failed action and defaults to the failure's message. `words` is null
 * if the cause is unknown.
 */
import { computed } from 'vue'
import Button from './Button.vue'
import Notice from './Notice.vue'

const props = withDefaults(
  defineProps<{
    words: {
      readonly text: string
      readonly hint: string
      readonly detail: string | null
      readonly action?: { readonly text: string; readonly run: () => void }
    } | null
    title?: string
    severity?: 'warning' | 'critical'
  }>(),
  { severity: 'warning' },
)
const body = computed(() =>
  [props.title === undefined ? '' : props.words?.text, props.words?.hint]
    .filter(Boolean)
    .join(' ')
    .replaceAll('。 ', '。'),
)
</script>

<template>
  <Notice :severity="severity" :title="title ?? words?.text">
    {{ body }}
    <template v-if="words?.detail" #detail><span lang="en">{{ words.detail }}</span></template>
    <template v-if="$slots['actions'] || words?.action" #actions>
      <Button v-if="words?.action" size="s" @press="words.action.run()">{{ words.action.text }}</Button>
      <slot name="actions" />
    </template>
  </Notice>
</template>

<script setup lang="ts">
/** The icon of an outcome. Its label is rendered beside it. `amiss` is an outcome that contradicts the theory. */
import { Unlink } from 'lucide-vue-next'
import { StateMark } from '../../ui'

withDefaults(defineProps<{ outcome: 'holds' | 'breaks' | 'undecided' | 'amiss'; sizePx?: number }>(), { sizePx: 14 })
const SHAPES = { holds: 'quorate', undecided: 'unknown', amiss: 'no-quorum' } as const
</script>

<template>
  <Unlink v-if="outcome === 'breaks'" :size="sizePx" aria-hidden="true" />
  <StateMark v-else :state="SHAPES[outcome]" bare :size-px="sizePx" aria-hidden="true" />
</template>

<script setup lang="ts">
/** The path of a file, typed or picked. `isRemote`: the file is on another machine. */
import { TextInput } from '../../ui'
import BrowseButton from './BrowseButton.vue'

defineOptions({ inheritAttrs: false })
const path = defineModel<string>({ required: true })
defineProps<{ saves?: boolean; isRemote?: boolean }>()
</script>

<template>
  <div class="path">
    <TextInput v-model="path" mono v-bind="$attrs" />
    <BrowseButton v-if="!isRemote" :saves="saves" @choose="path = $event" />
  </div>
</template>

<style scoped>
.path {
  display: flex;
  gap: var(--space-2);
  width: 100%;
}
</style>

<script setup lang="ts">
/** Marks something that the configuration file declares, and that is therefore read-only. */
import { Badge, Tooltip } from '../../ui'
import { tr } from '../../ui/i18n'
import { useDeclaredNote } from './useDeclaredNote'

const note = useDeclaredNote()
</script>

<template>
  <Tooltip :text="note">
    <Badge outline tabindex="0" role="note" :aria-label="note" data-testid="declared">{{ tr`Declared` }}</Badge>
  </Tooltip>
</template>

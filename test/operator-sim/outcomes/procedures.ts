// The administrator's part in a row: one maintenance of 50 minutes, or an upgrade of all nodes.
import { MINUTE_MS } from '../platform.ts';
import { Trial } from './trial.ts';

const MAINTENANCE_MINUTES = 50;
const BRIEF_MINUTES = 20;
const AFTERWARDS_MINUTES = 20;
/** Covers the hour of replacement.maxPerHour. */
const UPGRADE_DRAIN_MINUTES = 75;
/** Longer than replacement.unhealthyAfter. */
const REBOOT_MINUTES = 10;

/** Runs a row, and returns its outcome as "during; afterwards". */
export function outcomeOf(row: string): string {
  const trial = new Trial(row.split(' '));
  const isUpgrade = ['in-place', 'new-pool', 'surge'].some((word) => trial.has(word));
  const during = [isUpgrade ? upgradeNodes(trial) : maintain(trial), ...trial.harm()];
  const { world } = trial;
  for (const node of world.nodes.keys()) world.open(node);
  world.short.clear();
  if (trial.has('window')) world.api.editSpec(({ maintenance: _, ...spec }) => spec);
  trial.run(AFTERWARDS_MINUTES);
  return [during, trial.remains()]
    .map((parts) => parts.filter(Boolean).join(', ') || 'fine')
    .join('; afterwards ');
}

function maintain(trial: Trial): string | false {
  const { world, oldNodes } = trial;
  const node = oldNodes[trial.has('second-node') ? 1 : 0];
  if (trial.has('spare')) trial.addSpare(0);
  for (const each of trial.has('all-nodes') ? oldNodes : [node]) trial.close(each);
  const isBlocked = !trial.has('closed') && !trial.drain(node, 5);
  if (!isBlocked && trial.has('down')) world.setPower(node, false);
  if (!isBlocked && trial.has('deleted')) world.nodes.delete(node);
  trial.beginChanges();
  trial.run(trial.has('brief') ? BRIEF_MINUTES : MAINTENANCE_MINUTES);
  return isBlocked && 'drain blocked';
}

function upgradeNodes(trial: Trial): string {
  const { world, oldNodes } = trial;
  const startMs = world.nowMs;
  if (trial.has('spare')) trial.addSpare(0);
  if (trial.has('new-pool')) for (const index of oldNodes.keys()) trial.addSpare(index);
  if (!trial.has('in-place')) for (const node of oldNodes) trial.close(node);
  trial.beginChanges();
  for (const [index, node] of oldNodes.entries()) {
    if (trial.has('surge')) trial.addSpare(index);
    trial.close(node);
    if (!trial.drain(node, UPGRADE_DRAIN_MINUTES)) return `drain ${index + 1} blocked`;
    if (trial.has('deleted')) world.nodes.delete(node);
    if (!trial.has('in-place')) continue;
    world.setPower(node, false);
    trial.run(REBOOT_MINUTES);
    world.open(node);
  }
  if (!trial.has('in-place')) for (const node of oldNodes) world.nodes.delete(node);
  return `ended in ${Math.round((world.nowMs - startMs) / MINUTE_MS)} min`;
}

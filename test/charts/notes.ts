// Renders a chart's NOTES.txt, which `helm template` leaves out.
import type { Chart, Release, Values } from '../../scripts/charts/chart.ts';
import { helm } from '../../scripts/charts/helm.ts';

export function renderNotes(
  { folder }: Chart,
  { name, namespace }: Release,
  values: Values,
): string {
  const flags = [`--namespace=${namespace}`, '--dry-run=client', '--output=json'];
  return JSON.parse(helm(['install', name, folder, ...flags], values)).info.notes;
}

// Virtual scrolling: computes which rows of a long list are visible. Beyond the maximum height that
// browsers allow, one pixel of scrolling stands for several pixels of the list.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { TRACK_PIXELS_MAX } from '../limits.ts';

export const ROW_PIXELS = 28;

export function useWindow(rowCount: number) {
  const ref = useRef<HTMLDivElement>(null);
  const [box, setBox] = useState({ top: 0, height: 0 });
  const measure = (): void =>
    setBox({ top: ref.current?.scrollTop ?? 0, height: ref.current?.clientHeight ?? 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    if (ref.current !== null) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  const listPixels = rowCount * ROW_PIXELS;
  const trackPixels = Math.min(listPixels, TRACK_PIXELS_MAX);
  const height = Math.min(box.height, listPixels);
  const scale = listPixels > trackPixels ? (listPixels - height) / (trackPixels - height) : 1;
  const offset = Math.max(0, Math.min(Math.round(box.top * scale), listPixels - height));
  const first = Math.floor(offset / ROW_PIXELS);
  const length = Math.ceil((offset + height) / ROW_PIXELS) - first;
  const reveal = (row: number): void => {
    const top = row * ROW_PIXELS;
    ref.current?.scrollTo(0, Math.min(Math.max(offset, top + ROW_PIXELS - height), top) / scale);
    measure();
  };
  const rows = Array.from({ length }, (_, i) => first + i);
  return { ref, measure, reveal, first, rows, height, trackPixels, shift: offset % ROW_PIXELS };
}

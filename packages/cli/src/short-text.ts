/** How values of any size become the short texts of lists and tables. */

export function shortened(text: string, lengthMax = 300): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax)}… (${whole(text.length)} characters)`;
}

export function whole(number: number): string {
  return number.toLocaleString('en-US');
}

export function timeText(atMs: number | undefined): string {
  const date = new Date(atMs ?? Number.NaN);
  return Number.isNaN(date.getTime()) ? '' : `${date.toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/* Extensions written in Rust, such as that of pydantic, take random bytes from
   bcryptprimitives.dll. Wine 8 lacks that library, so .ci/windows builds this substitute. */
#include <windows.h>
#include <ntsecapi.h>

__declspec(dllexport) BOOL WINAPI ProcessPrng(BYTE *buffer, SIZE_T size)
{
    return RtlGenRandom(buffer, (ULONG)size);
}
